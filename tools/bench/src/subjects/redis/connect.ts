import { Redis } from "ioredis";

/** Returns a client for the server of a `redis:` URL, or one for each server of a `redis+quorum:` URL. */
export function connectAll(url: string): Redis[] {
  const hosts = /^redis\+quorum:\/\/(.*)/.exec(url)?.[1];
  return (hosts?.split(",").map((host) => `redis://${host}`) ?? [url]).map((server) => new Redis(server));
}
