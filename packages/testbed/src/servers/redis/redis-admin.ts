import { Redis as Client } from "ioredis";
import { loopback } from "../../network/free-port.js";

/** Resolves with true if the server at `port` replies to a PING. */
export async function isRedisReady(port: number): Promise<boolean> {
  const client = new Client({
    port,
    host: loopback,
    lazyConnect: true,
    retryStrategy: () => null,
    maxRetriesPerRequest: 0,
    connectTimeout: 10_000,
    socketTimeout: 10_000,
  });
  client.on("error", () => {});
  try {
    await client.connect();
    return (await client.ping()) === "PONG";
  } catch {
    // The server is not listening yet, or is still loading its data.
    return false;
  } finally {
    client.disconnect();
  }
}

/** Returns a client for the testbed's own commands. It connects lazily and fails fast when the server is down. */
export function adminClient(url: string): Client {
  const client = new Client(url, {
    lazyConnect: true,
    maxRetriesPerRequest: 2,
    commandTimeout: 15_000,
    retryStrategy: () => 50,
  });
  return client.on("error", () => {});
}
