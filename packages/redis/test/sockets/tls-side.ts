import { createLocks, type LockProvider, type Locks } from "@dlock/core";
import { redisProvider, redisQuorum } from "@dlock/redis";
import {
  type RedisTls,
  startRedis,
  startRedisCluster,
  startRedisQuorum,
  startRedisSentinel,
  type StartedRedis,
} from "@dlock/testbed";
import { Cluster, Redis } from "ioredis";
import { onTestFinished } from "vitest";

/** Servers of one kind. They speak TLS, and clear text on other ports. */
export interface Secured {
  readonly url: string;
  readonly secureUrl: string;
  /** All servers that have a certificate. */
  readonly servers: readonly StartedRedis[];
  /** Returns a provider over a client that the application made with these options. A quorum takes no client. */
  fromClient(tls: object): LockProvider;
  stop(): Promise<void>;
}

const lazy = { lazyConnect: true, retryStrategy: () => null };

/** `Locks` does not close a provider that it was given, and one that watches sentinels would go on in later tests. */
export function closedAfterTest(provider: LockProvider): LockProvider {
  onTestFinished(() => provider.close?.());
  return provider;
}

/** The ways to run Redis. */
export const topologies: Readonly<Record<string, (tls: RedisTls) => Promise<Secured>>> = {
  async "one server"({ config, extras }) {
    const redis = await startRedis(config, extras);
    const { url, secureUrl, host, peerPort: port } = redis;
    const fromClient = (tls: object) => closedAfterTest(redisProvider(new Redis({ host, port, tls, ...lazy })));
    return { url, secureUrl, servers: [redis], fromClient, stop: () => redis.stop() };
  },
  async Sentinel({ config, extras }) {
    const all = await startRedisSentinel(config, extras);
    const { url, secureUrl, name, sentinel, primary, replica } = all;
    const { host, peerPort: port } = sentinel;
    const fromClient = (tls: object) => {
      const secure = { tls, sentinelTLS: tls, enableTLSForSentinelMode: true };
      return closedAfterTest(redisProvider(new Redis({ sentinels: [{ host, port }], name, ...secure, ...lazy })));
    };
    return { url, secureUrl, servers: [primary, replica, sentinel], fromClient, stop: () => all.stop() };
  },
  async "a cluster"({ config, extras }) {
    const cluster = await startRedisCluster(3, config, extras);
    const { url, secureUrl, nodes } = cluster;
    const fromClient = (tls: object) => {
      const addresses = nodes.map(({ host, peerPort: port }) => ({ host, port }));
      return closedAfterTest(redisProvider(new Cluster(addresses, { lazyConnect: true, redisOptions: { tls } })));
    };
    return { url, secureUrl, servers: nodes, fromClient, stop: () => cluster.stop() };
  },
  async "a quorum"({ config, extras }) {
    const group = await startRedisQuorum(3, config, extras);
    const { url, secureUrl, nodes } = group;
    const fromClient = (tls: object) => closedAfterTest(redisQuorum({ url: secureUrl, tls }));
    return { url, secureUrl, servers: nodes, fromClient, stop: () => group.stop() };
  },
};

/** Returns the server's URL with or without TLS, whatever the port speaks. */
export const secured = (url: string): string => `${url}?tls=true`;
export const withoutTls = (url: string): string => url.replace("rediss:", "redis:").replace("?tls=true", "");

/** Resolves with the error of each kind of call, and with the duration of the slowest. */
export async function refusalsOf(
  entry: LockProvider | { readonly url: string; readonly driver?: string; readonly tls?: object },
) {
  const since = performance.now();
  const warnings: string[] = [];
  const locks: Locks = await createLocks(entry, { on: { warning: ({ message }) => void warnings.push(message) } });
  const errors = await Promise.all(
    [() => locks.tryAcquire("k"), () => locks.acquire("k"), () => locks.withLock("l", () => {})].map((send) =>
      send().then(
        () => undefined,
        (error: unknown) => error as Error & { readonly code?: string },
      ),
    ),
  );
  const ms = performance.now() - since;
  await locks.close();
  return { errors, warnings, ms };
}
