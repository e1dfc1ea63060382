import { createLocks } from "@dlock/core";
import { isSelected, startRedis } from "@dlock/testbed";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { blocksOf, edited, importCode, type Work } from "./import-block.js";
import { startInstance } from "./instance.js";

const [code = ""] = blocksOf("recipes/run-again.md", "# Run once more");

/** A run records the number of changes that it has seen, and then lasts until the test lets it end. */
async function startInstances() {
  const redis = await startRedis();
  onTestFinished(() => redis.stop());
  const prelude = `
    import { createLocks } from "@dlock/core";
    import { Redis } from "ioredis";
    const locks = await createLocks(${JSON.stringify(redis.url)});
    const data = new Redis(${JSON.stringify(redis.url)});
    async function work() {
      await data.rpush("runs", await data.get("changes"));
      const blocking = data.duplicate();
      const [, outcome] = await blocking.blpop("ends", 0);
      blocking.disconnect();
      if (outcome === "fail") throw new Error("the run has failed");
    }`;
  const instances = [0, 1, 2].map(() => startInstance(prelude, code));
  const change = (index: number) => instances[index % 3]!('data.incr("changes").then(trigger)');
  const runs = () => redis.client.lrange("runs", 0, -1);
  return { change, runs, end: (outcome = "succeed") => redis.client.rpush("ends", outcome) };
}

describe.runIf(isSelected("redis"))("the recipe of the manual for triggers during a run", () => {
  test.each(["succeed", "fail"])(
    "thirty triggers cause one more run in each instance, after a first run that will %s",
    async (first) => {
      const { change, runs, end } = await startInstances();
      const firstCall = change(0).then(
        () => "succeed",
        () => "fail",
      );
      await expect.poll(runs).toEqual(["1"]);
      let skipped = 0;
      const calls = Array.from({ length: 30 }, (_, index) => change(index).then(() => (skipped += 1)));
      await expect.poll(() => skipped).toBe(27);
      expect(await runs()).toEqual(["1"]);
      await end(first);
      await expect.poll(runs).toEqual(["1", "31"]);
      await Promise.all([end(), end(), end()]);
      await Promise.all(calls);
      expect([await firstCall, await runs()]).toEqual([first, ["1", "31", "31", "31"]]);
    },
  );
});

describe("the same recipe", () => {
  const [shutdownCode = ""] = blocksOf("recipes/run-again.md", "Requests and shutdown");
  type Recipe = { trigger(): Promise<void>; onChange(): void; shutDown(): Promise<void> };

  /** Starts an instance while another one holds the lock. */
  async function startBehindHolder(ending = shutdownCode) {
    const url = `memory:${crypto.randomUUID()}`;
    const [locks, other] = [await createLocks(url), await createLocks(url)];
    onTestFinished(async () => void (await Promise.all([locks.close(), other.close()])));
    const [work, error] = [vi.fn<Work>(async () => {}), vi.fn<(error: unknown) => void>()];
    const recipe = await importCode<Recipe>(code + ending, { locks, work, console: { error } });
    return { recipe, locks, work, error, held: await other.acquire("reindex") };
  }

  test("queues a run again after a wait has failed", async () => {
    const { recipe, locks, work, held } = await startBehindHolder();
    vi.spyOn(locks, "withLock").mockRejectedValueOnce(new Error("the backend is down"));
    await expect(recipe.trigger()).rejects.toThrow("the backend is down");
    await held.release();
    await recipe.trigger();
    expect(work).toHaveBeenCalledOnce();
  });

  test("lets a waiting trigger run before a shutdown closes the locks", async () => {
    const { recipe, work, error, held } = await startBehindHolder();
    recipe.onChange();
    await Promise.all([recipe.shutDown(), held.release()]);
    expect([work.mock.calls.length, error.mock.calls]).toEqual([1, []]);
  });

  test("ends a shutdown although the lock stays busy, and logs the lost trigger", async () => {
    const { recipe, work, error } = await startBehindHolder(edited(shutdownCode, "10_000", "50"));
    recipe.onChange();
    await recipe.shutDown();
    await expect.poll(() => error.mock.calls).toMatchObject([[{ code: "LOCK_CLOSED" }]]);
    expect(work).not.toHaveBeenCalled();
  });
});
