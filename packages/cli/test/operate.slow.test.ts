import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createLocks, type Locks } from "@dlock/core";
import { once } from "@dlock/core/recipes";
import { isSelected, openMongoDB, openPostgres, openRedis, openZooKeeper } from "@dlock/testbed";
import { name, sleep, until } from "@dlock/testbed/kit";
import { expect, onTestFinished, test } from "vitest";
import { dlock, folder, sqlite, stopAfterTest } from "./dlock.js";

const every = 86_400_000;

async function open(where: string, options = {}): Promise<Locks> {
  const locks = await createLocks(where, { owner: "pod-1", on: { warning() {} }, ...options });
  onTestFinished(() => locks.close());
  return locks;
}

/** Resolves when the job has begun. Its task ends only with its lock. */
const startHungJob = (locks: Locks, key: string) =>
  new Promise<void>((begun) => {
    once(locks, key, { every }, ({ signal }) => {
      begun();
      return new Promise((end) => signal.addEventListener("abort", end));
    }).catch(() => {});
  });

const backends = [
  ["SQLite", true, async () => sqlite()],
  ["Redis", isSelected("redis"), async () => (await stopAfterTest(openRedis())).url],
  ["PostgreSQL", isSelected("postgres"), async () => (await stopAfterTest(openPostgres())).url],
  ["MongoDB", isSelected("mongodb"), async () => (await stopAfterTest(openMongoDB())).url],
  ["ZooKeeper", isSelected("zookeeper"), async () => `${(await stopAfterTest(openZooKeeper())).url}/operate`],
] as const;

test.for(backends.filter(([, isRun]) => isRun))(
  "only a finished job is shown as finished, and a timeout names the holder, on %s",
  async ([, , start]) => {
    const [url, prefix] = [await start(), `${name()}:`];
    const locks = await open(url, { prefix });
    await once(locks, "done", { every }, () => {});
    await once(locks, "failed", { every }, () => Promise.reject(new Error("boom"))).catch(() => {});
    await startHungJob(locks, "hung");
    // The mark of the first run outlives its lock, and must not be taken for that of the second.
    await once(locks, "rerun", { every }, () => {});
    await locks.forceRelease("rerun", { any: true, grace: 0 });
    await startHungJob(locks, "rerun");
    await sleep(100);

    const listed = async (...args: string[]) => {
      const { stdout } = await dlock(url, "list", "--prefix", prefix, "--json", ...args);
      const statuses = stdout.split("\n").flatMap((line) => (line === "" ? [] : [JSON.parse(line)]));
      return Object.fromEntries(statuses.map(({ relativeKey, holders }) => [relativeKey, holders[0].finished]));
    };
    expect(await listed()).toStrictEqual({ done: true, failed: true, hung: undefined, rerun: undefined });
    expect(await listed("--older-than", "50ms")).toStrictEqual({ hung: undefined, rerun: undefined });
    expect(await listed("--older-than", "5m")).toStrictEqual({});
    const other = await open(url, { prefix, owner: "pod-2" });
    await until(
      async () => (await other.acquire("hung", { waitTimeout: 600 }).catch((error) => error.holder)) === "pod-1",
    );
    expect((await dlock(url, "inspect", `${prefix}done`)).stdout).toMatch(/held by pod-1 .* finished\n$/);
  },
);

test("the command line takes the prefix from the configuration, and accepts a key as list prints it", async () => {
  const file = join(folder(), "dlock.config.json");
  const defaults = { prefix: "shop:", ttl: "2s", waitTimeout: "1ms", maxHold: "1ms" };
  writeFileSync(file, JSON.stringify({ url: sqlite(), defaults }));
  const lock = await (await open(file, { waitTimeout: 10_000, maxHold: Infinity })).acquire("order:1");
  const [listed = ""] = (await dlock(file, "list")).stdout.split(" ");
  expect(listed).toBe("shop:order:1");
  for (const key of ["order:1", listed]) expect((await dlock(file, "inspect", key)).stdout).toContain("held by pod-1");
  expect((await dlock(file, "inspect", "order:1", "--prefix", "")).stdout).toBe("order:1  free\n");

  // The command outlasts the configuration's waitTimeout and maxHold, which are meant for the application.
  const waiting = dlock(file, "run", "order:1", "-c", "sleep 2.5; echo $DLOCK_KEY");
  expect(await dlock(file, "release", listed, "--token", String(lock.fencingToken), "--yes")).toMatchObject({
    status: 0,
  });
  expect(await waiting).toEqual({ status: 0, stdout: "shop:order:1\n", stderr: "" });

  for (const command of [["run"], ["once", "--every", "1m"]]) {
    const { stdout, stderr } = await dlock(file, ...command, listed, "-c", "echo $DLOCK_KEY");
    expect(stdout).toBe("");
    expect(stderr).toContain('To lock "shop:order:1", write "order:1"');
  }
});
