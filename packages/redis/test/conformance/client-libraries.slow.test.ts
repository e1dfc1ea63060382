import { conformance, portion } from "@dlock/conformance";
import { redisProvider } from "@dlock/redis";
import { startRedis } from "@dlock/testbed";
import { Redis as Redis5 } from "ioredis-5";
import { Redis as OldestRedis } from "ioredis-5.4";
import { Redis as Valkey } from "iovalkey";
import { createClient } from "redis";
import { afterAll, describe, test } from "vitest";
import { fifo, residueOf } from "./harness.js";

const redis = await startRedis();
afterAll(() => redis.stop());

/** The non-default client libraries for one server, and the share of the conformance tests that each one runs. */
const ways = {
  "an application's client of ioredis 5": {
    whereFor: (port: number) => new Redis5({ port, lazyConnect: true }),
    part: portion(0, 6),
  },
  "an application's client of the oldest ioredis that is supported": {
    whereFor: (port: number) => new OldestRedis({ port, lazyConnect: true }),
    part: portion(5, 18),
  },
  "an application's client of node-redis": {
    whereFor: (port: number) => createClient({ socket: { port } }),
    part: portion(1, 12),
  },
  "node-redis by a URL": {
    whereFor: (port: number) => ({ url: `redis://localhost:${port}?driver=node-redis` }),
    part: portion(7, 12),
  },
  "an application's client of iovalkey": {
    whereFor: (port: number) => new Valkey({ port, lazyConnect: true }),
    part: portion(2, 18),
  },
};

describe.each(Object.entries(ways))("with %s", (name, { whereFor, part }) => {
  const peerAt = (port: number, closeLink?: () => Promise<void>) => {
    const provider = redisProvider(whereFor(port));
    return { provider, close: () => provider.close().then(closeLink) };
  };
  const harness = {
    ...fifo,
    name,
    open: async () => peerAt(redis.port),
    openLinked: async () => {
      const link = await redis.link();
      return { ...peerAt(link.port, () => link.close()), link };
    },
    residue: () => residueOf([redis.client]),
  };
  conformance(test.concurrent, harness, part);
});
