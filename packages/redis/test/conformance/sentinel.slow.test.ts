import { conformance, type Harness, portion, spawnHolder } from "@dlock/conformance";
import { redisProvider } from "@dlock/redis";
import { startRedisSentinel } from "@dlock/testbed";
import { Redis } from "ioredis";
import { Redis as Redis5 } from "ioredis-5";
import { createSentinel } from "redis";
import { afterAll, describe, test } from "vitest";
import { fifo, residueOf } from "./harness.js";

const redis = await startRedisSentinel();
afterAll(() => redis.stop());

const harness: Harness = {
  ...fifo,
  name: "redis-sentinel",
  open: async () => {
    const peer = peerOf({ url: redis.url });
    // Querying a sentinel first takes longer than some conformance tests allow for a first call.
    await peer.provider.connect();
    return peer;
  },
  openLinked: async () => {
    const link = await redis.link();
    const [, , sentinel] = link.addresses;
    // Only a client that is passed in can map addresses.
    const client = new Redis({
      sentinels: sentinel ? [sentinel] : [],
      name: redis.name,
      natMap: link.natMap,
      lazyConnect: true,
    });
    const peer = peerOf(client);
    return {
      ...peer,
      link,
      close: async () => {
        await peer.close();
        await link.close();
      },
    };
  },
  spawn: () => spawnHolder(new URL("../child/peer.mjs", import.meta.url), redis.url),
  residue: () => residueOf([redis.primary.client]),
};

// Only a client that is passed in can map addresses. All peers share one, because they only read its options and
// node-redis takes 100 ms to create it.
const { host, port } = redis.sentinel;
const nodeRedis = createSentinel({ name: redis.name, sentinelRootNodes: [{ host, port }] });
const byNodeRedis: Harness = {
  ...harness,
  name: "node-redis-sentinel",
  open: async () => {
    const peer = peerOf({ url: redis.url, driver: "node-redis" });
    await peer.provider.connect();
    return peer;
  },
  openLinked: async () => {
    const link = await redis.link();
    const sentinelRootNodes = link.addresses.slice(2);
    const peer = peerOf(nodeRedis.duplicate({ sentinelRootNodes, nodeAddressMap: link.natMap }));
    return { ...peer, link, close: () => peer.close().then(() => link.close()) };
  },
};

const withIoredis5 = (sentinels: readonly { readonly host: string; readonly port: number }[], natMap = {}) =>
  peerOf(new Redis5({ sentinels: [...sentinels], name: redis.name, natMap, lazyConnect: true }));
const byIoredis5: Harness = {
  ...harness,
  name: "ioredis-5-sentinel",
  open: async () => {
    const peer = withIoredis5([{ host, port }]);
    await peer.provider.connect();
    return peer;
  },
  openLinked: async () => {
    const link = await redis.link();
    const peer = withIoredis5(link.addresses.slice(2), link.natMap);
    return { ...peer, link, close: () => peer.close().then(() => link.close()) };
  },
};

describe("behind Sentinel", () => conformance(test.concurrent, harness, portion(1, 3)));
describe("behind Sentinel, with node-redis", () => conformance(test.concurrent, byNodeRedis, portion(2, 8)));
describe("behind Sentinel, with ioredis 5", () => conformance(test.concurrent, byIoredis5, portion(6, 12)));

function peerOf(where: Parameters<typeof redisProvider>[0]) {
  const provider = redisProvider(where);
  return { provider, close: () => provider.close() };
}
