import { type BackendSource, createLocks, type Locks } from "@dlock/core";
import { isSelected, openRedis, openZooKeeper, startMariadb, startPostgres, startRedisQuorum } from "@dlock/testbed";
import { sleep, until } from "@dlock/testbed/kit";
import { expect, onTestFinished, test } from "vitest";
import { sqlite, stopAfterTest } from "./dlock.js";

const isAll = Boolean(process.env["DLOCK_TEST_ALL"]);
const releases = isAll ? 1_000 : 8;
/** Each key has one forced release at a time, which takes a third of the ttl. */
const keysOf = (name: string) => Math.min(releases, /for-update|advisory/.test(name) ? 50 : 100);
const ttl = 3_000;

const database = (open: typeof startPostgres, limit: Record<string, string>, strategy: string) => async () => ({
  url: (await stopAfterTest(open(limit))).url,
  strategy,
  ...(strategy !== "version" && { connections: keysOf(strategy) + 5 }),
});
const many = { max_connections: "250" };
const backends: readonly (readonly [
  string,
  Parameters<typeof isSelected>[0] | undefined,
  () => Promise<BackendSource>,
])[] = [
  ["memory", undefined, async () => "memory:forced"],
  ["sqlite", undefined, async () => sqlite()],
  ["redis", "redis", async () => (await stopAfterTest(openRedis())).url],
  ["quorum", "redis", async () => ({ quorum: (await stopAfterTest(startRedisQuorum(3))).nodes.map(({ url }) => url) })],
  ["migrate", "redis", async () => ({ migrate: { from: sqlite(), to: (await stopAfterTest(openRedis())).url } })],
  ["zookeeper", "zookeeper", async () => `${(await stopAfterTest(openZooKeeper())).url}/forced?sessionTimeout=4000`],
  ...["version", "for-update", "advisory"].flatMap((strategy) => [
    [`postgres ${strategy}`, "postgres", database(startPostgres, many, strategy)] as const,
    [`mariadb ${strategy}`, "mariadb", database(startMariadb, many, strategy)] as const,
  ]),
];

/** Two clients contend for the lock, and release it shortly after they are notified. A third force-releases it. */
async function contend([first, second, operator]: readonly Locks[], key: string, rounds: number) {
  const seen = { forced: 0, overlaps: 0, uncertain: 0 };
  const stop = new AbortController();
  const began = Date.now();
  let inside = 0;
  const work = async (locks: Locks) => {
    while (!stop.signal.aborted) {
      const section = locks.withLock(key, { ttl, signal: stop.signal }, async ({ signal }) => {
        if (++inside > 1) seen.overlaps++;
        while (!signal.aborted && !stop.signal.aborted) await sleep(50);
        await sleep(50);
        inside--;
      });
      await section.catch((error) => expect(error.code === "LOCK_LOST" || stop.signal.aborted, error).toBe(true));
    }
  };
  const workers = [work(first!), work(second!)];
  while (seen.forced < rounds) {
    await until(() => inside > 0);
    const [holder] = (await operator!.inspect(key)).holders;
    if (holder === undefined) continue;
    expect(holder.since).toBeGreaterThan(began - 1_000);
    expect(holder.since).toBeLessThan(Date.now() + 1_000);
    const { ended, certain } = await operator!.forceRelease(key, { fencingToken: holder.fencingToken });
    seen.forced += ended.length;
    if (!certain) seen.uncertain++;
  }
  stop.abort();
  await Promise.all(workers);
  return seen;
}

// Two backends are enough by default, because the conformance tests cover forced releases on all of them.
const isWanted = (name: string) => isAll || ["sqlite", "migrate"].includes(name);

test.each(backends.filter(([name, needs]) => isWanted(name) && (needs === undefined || isSelected(needs))))(
  "under forced releases no two critical sections overlap: %s",
  { retry: 0 },
  async (name, _, open) => {
    const [where, keys] = [await open(), keysOf(name)];
    const clients = await Promise.all(["one", "other", "operator"].map((owner) => createLocks(where, { owner })));
    onTestFinished(async () => void (await Promise.all(clients.map((locks) => locks.close()))));
    const seen = await Promise.all(
      Array.from({ length: keys }, (__, key) => contend(clients, `k${key}`, releases / keys)),
    );
    const sum = (field: keyof (typeof seen)[number]) => seen.reduce((all, each) => all + each[field], 0);
    const total = { forced: sum("forced"), overlaps: sum("overlaps"), uncertain: sum("uncertain") };
    if (isAll) console.log(name, JSON.stringify(total));
    expect(total).toEqual({ forced: releases, overlaps: 0, uncertain: 0 });
  },
);
