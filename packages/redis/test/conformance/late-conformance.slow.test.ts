import { conformance, type Harness, type Link, portion } from "@dlock/conformance";
import { createProvider } from "@dlock/redis";
import { startRedis, startRedisQuorum } from "@dlock/testbed";
import { afterAll, describe, test } from "vitest";
import { redissonHarness } from "../redisson/harness.js";
import { fifo, quorumHarness } from "./harness.js";

const [redis, group] = await Promise.all([startRedis(), startRedisQuorum(3)]);
afterAll(() => Promise.all([redis.stop(), group.stop()]));

function peerOf(url: string) {
  const provider = createProvider({ url }, { emit() {} });
  return { provider, close: async () => provider.close?.() };
}

function linkedPeerOf(url: string, link: Link & { close(): Promise<void> }) {
  const { provider, close } = peerOf(url);
  return { provider, link, close: () => close().then(() => link.close()) };
}

const harnesses: readonly Harness[] = [
  {
    ...fifo,
    name: "redis",
    open: async () => peerOf(redis.url),
    openLinked: () => redis.link().then((link) => linkedPeerOf(link.url, link)),
  },
  {
    ...quorumHarness,
    name: "quorum",
    open: async () => peerOf(group.url),
    async openLinked() {
      const links = await group.link();
      return linkedPeerOf(`redis+quorum://${links.addresses.map(({ host, port }) => `${host}:${port}`).join()}`, links);
    },
  },
  redissonHarness("redisson", "node-redis", {
    url: redis.url,
    clients: [redis.client],
    link: () => redis.link().then((link) => ({ link, where: { url: link.url, driver: "node-redis" } })),
  }),
];

describe.each(harnesses)("$name", (harness) => {
  conformance(test.concurrent, { ...harness, lateRequests: {} }, (id) => id.startsWith("late/") && portion(1, 2)(id));
});
