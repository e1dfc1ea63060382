import { createLocks } from "@dlock/core";
import { redisProvider } from "@dlock/redis";
import { CorruptingLink, startRedisCluster } from "@dlock/testbed";
import { Cluster } from "ioredis";
import { afterAll, expect, onTestFinished, test } from "vitest";

const cluster = await startRedisCluster();
afterAll(() => cluster.stop());

const ways = {
  "a range up to a number beyond all memory": (text: string) =>
    text.replace(/^(\*3\r\n:\d+\r\n):\d+/, "$1:9999999999999"),
  "a range from below nothing": (text: string) => text.replace(/^(\*3\r\n):\d+/, "$1:-99999999999"),
  "a range that is text": (text: string) => text.replace(/^(\*3\r\n:\d+\r\n):\d+/, "$1+many"),
  "a range that is nothing": () => "*-1\r\n",
  "a node that is nothing": (text: string) => `${/^\*3\r\n:\d+\r\n:\d+\r\n/.exec(text)?.[0]}*-1\r\n`,
  "a node without a port": (text: string) => text.replace(/:\d+(?=\r\n\$40)/, "$-1"),
} as const;

const openers = {
  "a URL": (port: number) => redisProvider({ url: `redis+cluster://127.0.0.1:${port}` }),
  "a client": (port: number) => {
    const client = new Cluster([{ host: "127.0.0.1", port }], { lazyConnect: true });
    onTestFinished(() => client.disconnect());
    return redisProvider(client);
  },
};

/** Starts a link that corrupts the first range in every reply to CLUSTER SLOTS. */
async function corruptingLink(
  corrupt: (text: string) => string,
): Promise<{ link: CorruptingLink; corruptedCount: () => number }> {
  let count = 0;
  const mangle = (chunk: Buffer) => {
    const text = chunk.toString("latin1");
    // Early driver versions send this before their first commands have been answered.
    const start = text.indexOf("*3\r\n*3\r\n:");
    if (start < 0) return { chunk };
    count += 1;
    const [first = "", ...others] = text.slice(start + 4).split(/(?=\*3\r\n:)/);
    return { chunk: Buffer.from([text.slice(0, start + 4), corrupt(first), ...others].join(""), "latin1") };
  };
  const link = await CorruptingLink.start(cluster.nodes[0]?.port ?? 0, mangle, { connection: "every" });
  onTestFinished(() => link.close());
  return { link, corruptedCount: () => count };
}

test("a slot map with more nodes than a cluster can have is rejected", async () => {
  const { link, corruptedCount } = await corruptingLink((text) =>
    text.replace(/^\*3(\r\n:\d+\r\n:\d+\r\n)/, (_, range: string) => {
      const nodes = Array.from({ length: 2_000 }, (__, n) => `*2\r\n+127.1.${n >> 8}.${n & 255}\r\n:1\r\n`);
      return `*${3 + nodes.length}${range}${nodes.join("")}`;
    }),
  );
  // The driver calls this for each node that it is about to create a client for.
  const asked = new Set<string>();
  const natMap = (address: string) => (asked.add(address), null);
  const client = new Cluster([{ host: "127.0.0.1", port: link.port }], { lazyConnect: true, natMap });
  onTestFinished(() => client.disconnect());
  const provider = redisProvider(client);
  onTestFinished(() => provider.close());
  const locks = await createLocks(provider, { backendTimeout: 500 });
  await expect(locks.tryAcquire("key")).rejects.toMatchObject({ code: "LOCK_BACKEND" });
  expect(corruptedCount()).toBeGreaterThan(0);
  expect(asked.size).toBeLessThan(10);
});

for (const [by, open] of Object.entries(openers)) {
  async function attempt(corrupt: (text: string) => string): Promise<unknown> {
    const { link, corruptedCount } = await corruptingLink(corrupt);
    const provider = open(link.port);
    onTestFinished(() => provider.close());
    const locks = await createLocks(provider, { backendTimeout: 1_000 });
    const outcome = await locks.acquire(crypto.randomUUID(), { waitTimeout: 3_000 }).catch((error: unknown) => error);
    expect(corruptedCount()).toBeGreaterThan(0);
    return outcome;
  }

  test(`a cluster with intact replies is reachable, with ${by}`, async () => {
    expect(await attempt((text) => text)).not.toBeInstanceOf(Error);
  });

  test.for(Object.entries(ways))(
    `a cluster that reports %s is unreachable and does not crash the process, with ${by}`,
    async ([, corrupt]) => {
      expect(await attempt(corrupt)).toMatchObject({ code: "LOCK_BACKEND" });
    },
  );
}
