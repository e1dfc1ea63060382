import { isSelected, startRedis } from "@dlock/testbed";
import { describe, expect, onTestFinished, test } from "vitest";
import { blocksOf } from "./import-block.js";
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
    "thirty triggers cause one more run, after a first run that will %s",
    async (first) => {
      const { change, runs, end } = await startInstances();
      const firstCall = change(0).then(
        () => "succeed",
        () => "fail",
      );
      await expect.poll(runs).toEqual(["1"]);
      let skipped = 0;
      const calls = Array.from({ length: 30 }, (_, index) => change(index).then(() => (skipped += 1)));
      await expect.poll(() => skipped).toBe(29);
      expect(await runs()).toEqual(["1"]);
      await end(first);
      await expect.poll(runs).toEqual(["1", "31"]);
      await end();
      await Promise.all(calls);
      expect([await firstCall, await runs()]).toEqual([first, ["1", "31"]]);
    },
  );
});
