import { redisProvider } from "@dlock/redis";
import { redisQuorum } from "@dlock/redis";
import {
  fuzz,
  type FuzzSubject,
  fuzzLimit,
  startRedis,
  startRedisCluster,
  startRedisQuorum,
  startRedisSentinel,
} from "@dlock/testbed";
import { Cluster, Redis } from "ioredis";
import { onTestFinished, test } from "vitest";

async function own<Started extends { stop(): Promise<void> }>(starting: Promise<Started>): Promise<Started> {
  const started = await starting;
  onTestFinished(() => started.stop());
  return started;
}

// See `fuzz` for the properties that are checked. The connections are those for commands and for Pub/Sub, in either
// order.
const subjects: Record<string, () => Promise<Omit<FuzzSubject, "name">>> = {
  "one server": async () => {
    const redis = await own(startRedis());
    return {
      server: redis,
      open: (port) => redisProvider({ url: `redis://127.0.0.1:${port}` }),
      openSound: () => redisProvider({ url: redis.url }),
    };
  },
  "one server, where nobody is told": async () => {
    const redis = await own(startRedis());
    return {
      server: redis,
      open: (port) => redisProvider({ url: `redis://127.0.0.1:${port}` }, { order: "none" }),
      openSound: () => redisProvider({ url: redis.url }, { order: "none" }),
      connections: 1,
    };
  },
  "the node that tells of its cluster": async () => {
    const cluster = await own(startRedisCluster());
    const [node] = cluster.nodes;
    return {
      server: node as NonNullable<typeof node>,
      open: (port) => redisProvider({ url: `redis+cluster://127.0.0.1:${port}` }),
      openSound: () => redisProvider({ url: cluster.url }),
    };
  },
  "a node of a cluster": async () => {
    const cluster = await own(startRedisCluster());
    const [node] = cluster.nodes;
    const { host, port: real } = node as NonNullable<typeof node>;
    return {
      server: { host, port: real },
      // Names are mapped by a client that is handed in.
      open: (port) => {
        const client = new Cluster([{ host, port }], {
          natMap: { [`${host}:${real}`]: { host, port } },
          lazyConnect: true,
        });
        onTestFinished(() => client.disconnect());
        return redisProvider(client);
      },
      openSound: () => redisProvider({ url: cluster.url }),
      connections: 5,
    };
  },
  "a sentinel": async () => {
    const group = await own(startRedisSentinel());
    return {
      server: group.sentinel,
      open: (port) => redisProvider({ url: `redis+sentinel://127.0.0.1:${port}/${group.name}` }),
      openSound: () => redisProvider({ url: group.url }),
      connections: 2,
    };
  },
  "a primary that a sentinel names": async () => {
    const group = await own(startRedisSentinel());
    const { sentinel, primary, name } = group;
    return {
      server: primary,
      open: (port) => {
        const natMap = { [`${primary.host}:${primary.port}`]: { host: "127.0.0.1", port } };
        const sentinels = [{ host: sentinel.host, port: sentinel.port }];
        const client = new Redis({ sentinels, name, natMap, lazyConnect: true });
        client.on("error", () => {});
        onTestFinished(() => client.disconnect());
        return redisProvider(client);
      },
      openSound: () => redisProvider({ url: group.url }),
    };
  },
  "one of a quorum": async () => {
    const group = await own(startRedisQuorum());
    const [first, ...others] = group.nodes;
    const named = others.map((other) => `127.0.0.1:${other.port}`).join(",");
    return {
      server: first as NonNullable<typeof first>,
      open: (port) => redisQuorum({ url: `redis+quorum://127.0.0.1:${port},${named}` }),
      openSound: () => redisQuorum({ url: group.url }),
    };
  },
};

for (const [what, start] of Object.entries(subjects)) {
  test(
    `whatever Redis replies, every call finishes and no grant is wrong: ${what}`,
    { timeout: fuzzLimit },
    async () => {
      await fuzz({ name: what, ...(await start()) });
    },
  );
}
