import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { createLocks } from "@dlock/core";
import { type RedisClient, redisProvider } from "@dlock/redis";
import { startRedisSentinel } from "@dlock/testbed";
import { assertFasterThan, name, took } from "@dlock/testbed/kit";
import { Cluster, Redis } from "ioredis";
import { Cluster as Cluster5, Redis as Redis5 } from "ioredis-5";
import { Cluster as ValkeyCluster, Redis as Valkey } from "iovalkey";
import { createClient, createCluster } from "redis";
import { describe, expect, onTestFinished, test } from "vitest";
import { start } from "../own-server.js";

interface Place {
  readonly host: string;
  readonly port: number;
}
type Entry = Parameters<typeof createLocks>[0];

const ended = <Client extends { disconnect(): void }>(client: Client): Client => {
  onTestFinished(() => client.disconnect());
  return client;
};
const fromClient = (client: unknown): Entry => redisProvider(client as RedisClient);

/** The ways to one server, and to a cluster, by each client library. */
const libraries: Readonly<Record<string, Readonly<Record<"server" | "cluster", (at: Place) => Entry>>>> = {
  "ioredis, by a URL": {
    server: ({ host, port }) => `redis://${host}:${port}?driver=ioredis`,
    cluster: ({ host, port }) => `redis+cluster://${host}:${port}?driver=ioredis`,
  },
  "node-redis, by a URL": {
    server: ({ host, port }) => `redis://${host}:${port}?driver=node-redis`,
    cluster: ({ host, port }) => `redis+cluster://${host}:${port}?driver=node-redis`,
  },
  "a client of ioredis 6": {
    server: (at) => fromClient(ended(new Redis({ ...at, lazyConnect: true }))),
    cluster: (at) => fromClient(ended(new Cluster([at], { lazyConnect: true }))),
  },
  "a client of ioredis 5": {
    server: (at) => fromClient(ended(new Redis5({ ...at, lazyConnect: true }))),
    cluster: (at) => fromClient(ended(new Cluster5([at], { lazyConnect: true }))),
  },
  "a client of iovalkey": {
    server: (at) => fromClient(ended(new Valkey({ ...at, lazyConnect: true }))),
    cluster: (at) => fromClient(ended(new ValkeyCluster([at], { lazyConnect: true }))),
  },
  "a client of node-redis 6": {
    server: (socket) => fromClient(createClient({ socket })),
    cluster: (socket) => fromClient(createCluster({ rootNodes: [{ socket }] })),
  },
};
const nowhere = { host: "127.0.0.1", port: 1 };

/** Resolves with the first call's error message and its duration. */
async function firstError(entry: Entry): Promise<{ readonly message: string; readonly ms: number }> {
  const locks = await createLocks(entry, { backendTimeout: 1_500 });
  let message = "";
  const ms = await took(
    locks.acquire(name()).then(
      () => {},
      (error: unknown) => void ({ message } = error as Error),
    ),
  );
  assertFasterThan(await took(locks.close()), 1_000);
  return { message, ms };
}

/** Imitates a server in protected mode, because a real one would accept connections from this host. */
async function protectedServer(): Promise<Place> {
  const server = createServer((client) => {
    client.on("error", () => {});
    // As long as the reply of Redis 7.0.
    client.end(`${"-DENIED Redis is running in protected mode because no password is set".padEnd(1_065, ".")}\r\n`);
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  return { host: "127.0.0.1", port: (server.address() as AddressInfo).port };
}

describe.each(Object.entries(libraries))("the first error has the reason, with %s", (_, { server, cluster }) => {
  test("a server in protected mode is rejected immediately, with its own message", async () => {
    const at = await protectedServer();
    for (const entry of [server(at), cluster(at)]) {
      const { message, ms } = await firstError(entry);
      expect(message).toMatch(/^redis cannot be reached: .*DENIED Redis is running in protected mode/);
      assertFasterThan(ms, 1_000);
    }
  });

  test("a server at its client limit is retried, and its error is reported on timeout", async () => {
    const redis = await start();
    await redis.client.config("SET", "maxclients", 1);
    expect((await firstError(server(redis))).message).toContain("ERR max number of clients reached");
  });

  test("a closed port", async () => {
    for (const entry of [server(nowhere), cluster(nowhere)]) {
      expect((await firstError(entry)).message).toContain("ECONNREFUSED 127.0.0.1:1");
    }
  });

  test("a cluster that has no slots yet", async () => {
    const alone = await start({ "cluster-enabled": "yes" });
    expect((await firstError(cluster(alone))).message).toMatch(/has no slots yet/);
  });

  test("a node that announces an address at which it cannot be reached", async () => {
    const announced = { "cluster-announce-ip": "127.0.0.1", "cluster-announce-port": "1" };
    const alone = await start({ "cluster-enabled": "yes", ...announced });
    await alone.client.call("CLUSTER", "ADDSLOTSRANGE", 0, 16_383);
    const { message } = await firstError(cluster(alone));
    expect(message).toMatch(/127\.0\.0\.1:1, which the cluster announces, does not answer .*ECONNREFUSED/);
  });
});

test("an attempt that reaches its deadline without a connection repeats why it cannot connect", async () => {
  const provider = redisProvider({ url: "redis://127.0.0.1:1" });
  onTestFinished(() => provider.close());
  const request = { key: name(), id: "a", owner: "a", ttl: 1_000, mode: "exclusive", limit: 1, join: true } as const;
  const claim = provider.claim(request);
  // The short attempts end before the next connection attempt does.
  for (const timeoutMs of [10_000, 1, 1, 1]) {
    await expect(claim.tryAcquire(performance.now() + timeoutMs)).rejects.toThrow("ECONNREFUSED 127.0.0.1:1");
  }
});

describe.each(["ioredis", "node-redis"])("behind Sentinel, with %s, the first error has the reason", (driver) => {
  test("no sentinel is reachable, or the primary is unreachable at the announced address", async () => {
    const all = await startRedisSentinel();
    onTestFinished(() => all.stop());
    await all.sentinel.client.call("SENTINEL", "MONITOR", "lost", "127.0.0.1", 1, 1);
    const url = (port: number) => `redis+sentinel://127.0.0.1:${port}/lost?driver=${driver}`;
    expect((await firstError(url(1))).message).toContain("ECONNREFUSED 127.0.0.1:1");
    const { message } = await firstError(url(all.sentinel.port));
    expect(message).toMatch(/127\.0\.0\.1:1, which the sentinels name, does not answer .*ECONNREFUSED/);
  });
});
