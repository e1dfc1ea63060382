import { conformance, type Harness, portion, spawnHolder } from "@dlock/conformance";
import { redisProvider, type RedisOptions } from "@dlock/redis";
import { startRedisCluster } from "@dlock/testbed";
import { Cluster } from "ioredis";
import { Cluster as Cluster5 } from "ioredis-5";
import { createCluster } from "redis";
import { afterAll, describe, test } from "vitest";
import { fifo, residueOf } from "./harness.js";

const redis = await startRedisCluster();
afterAll(() => redis.stop());

const harness: Harness = {
  ...fifo,
  offers: fifo.offers?.filter((offer) => offer !== "tryAfter") ?? [],
  name: "redis-cluster",
  aliases: [
    {
      title: "an application's cluster with a key prefix, and a URL with a namespace",
      open: [
        async () =>
          peerOf(
            new Cluster(
              redis.nodes.map(({ port }) => ({ host: "127.0.0.1", port })),
              { keyPrefix: "app:", lazyConnect: true },
            ),
            { namespace: "{shop" },
          ),
        async () => peerOf({ url: redis.url }, { namespace: "app:{shop" }),
      ],
    },
  ],
  open: async () => {
    const peer = peerOf({ url: redis.url });
    // Connecting to three nodes takes longer than some conformance tests allow for a first call.
    await peer.provider.connect();
    return peer;
  },
  openLinked: async () => {
    const link = await redis.link();
    // Only a client that is passed in can map addresses.
    const peer = peerOf(new Cluster([...link.addresses], { natMap: link.natMap, lazyConnect: true }));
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
  residue: () => residueOf(redis.nodes.map(({ client }) => client)),
};

// Only a client that is passed in can map addresses. All peers share one, because they only read its options and
// node-redis takes 100 ms to create it.
const nodeRedis = createCluster({ rootNodes: redis.nodes.map(({ url }) => ({ url })) });
const byNodeRedis: Harness = {
  ...harness,
  name: "node-redis-cluster",
  aliases: [],
  open: async () => {
    const peer = peerOf({ url: redis.url, driver: "node-redis" });
    await peer.provider.connect();
    return peer;
  },
  openLinked: async () => {
    const link = await redis.link();
    const rootNodes = link.addresses.map((socket) => ({ socket }));
    const peer = peerOf(nodeRedis.duplicate({ rootNodes, nodeAddressMap: link.natMap }));
    return { ...peer, link, close: () => peer.close().then(() => link.close()) };
  },
};

const withIoredis5 = (nodes: readonly { readonly host: string; readonly port: number }[], natMap = {}) =>
  peerOf(new Cluster5([...nodes], { natMap, lazyConnect: true }));
const byIoredis5: Harness = {
  ...harness,
  name: "ioredis-5-cluster",
  aliases: [],
  open: async () => {
    const peer = withIoredis5(redis.nodes.map(({ port }) => ({ host: "127.0.0.1", port })));
    await peer.provider.connect();
    return peer;
  },
  openLinked: async () => {
    const link = await redis.link();
    const peer = withIoredis5(link.addresses, link.natMap);
    return { ...peer, link, close: () => peer.close().then(() => link.close()) };
  },
};

describe("in a cluster", () => conformance(test.concurrent, harness, portion(0, 3)));
describe("in a cluster, with node-redis", () => conformance(test.concurrent, byNodeRedis, portion(1, 8)));
describe("in a cluster, with ioredis 5", () => conformance(test.concurrent, byIoredis5, portion(5, 12)));

function peerOf(where: Parameters<typeof redisProvider>[0], options?: RedisOptions) {
  const provider = redisProvider(where, options);
  return { provider, close: () => provider.close() };
}
