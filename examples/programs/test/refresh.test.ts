import { readFileSync } from "node:fs";
import { createLocks } from "@dlock/core";
import { isSelected, startRedis } from "@dlock/testbed";
import type { Redis } from "ioredis";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { importBlock } from "./import-block.js";

const page = readFileSync(new URL("../../../docs/recipes/refresh.md", import.meta.url), "utf8");
const [, code = ""] = /^```ts\n(.*?)^```/ms.exec(page) ?? [];

type Load = () => Promise<{ value: string; lifetimeMs: number }>;
type Recipe = { cache: Redis; cached: (key: string, load: Load) => Promise<string> };

const token = (value: string) => ({ value, lifetimeMs: 3_600_001 });

async function startInstances() {
  const redis = await startRedis();
  onTestFinished(() => redis.stop());
  async function start() {
    const locks = await createLocks(redis.url);
    onTestFinished(() => locks.close());
    const { cache, cached } = await importBlock<Recipe>(code, redis.url, { locks });
    onTestFinished(() => cache.disconnect());
    const hasWaiter = async () => (await locks.inspect("refresh:token")).waiters.length > 0;
    return { locks, cache, cached, hasWaiter };
  }
  return [await start(), await start()] as const;
}

describe.runIf(isSelected("redis"))("the refresh recipe of the manual", () => {
  test("loads once for two instances that miss together, and expires the value early", async () => {
    const [first, second] = await startInstances();
    const load = vi.fn<Load>().mockResolvedValue(token("again"));
    load.mockImplementationOnce(async () => {
      await expect.poll(first.hasWaiter).toBe(true);
      return token("once");
    });
    expect(await Promise.all([first.cached("token", load), second.cached("token", load)])).toEqual(["once", "once"]);
    expect(await first.cache.pttl("token")).toSatisfy((ms: number) => ms > 0 && ms < 3_300_000);
  });

  test("takes one lock for all requests of a process, and does not remember a failure", async () => {
    const [{ locks, cached }] = await startInstances();
    await expect(cached("token", () => Promise.reject(new Error("down")))).rejects.toThrow("down");
    const acquired = vi.fn();
    locks.on("acquired", acquired);
    const requests = Array.from({ length: 200 }, () => cached("token", async () => token("once")));
    expect(new Set(await Promise.all(requests))).toEqual(new Set(["once"]));
    expect(acquired).toHaveBeenCalledOnce();
  });

  test("lets the next waiter load after a failure", async () => {
    const [first, second] = await startInstances();
    const load = vi.fn<Load>().mockResolvedValue(token("retried"));
    load.mockImplementationOnce(async () => {
      await expect.poll(first.hasWaiter).toBe(true);
      throw new Error("down");
    });
    const results = await Promise.all([first, second].map(({ cached }) => cached("token", load).catch(String)));
    expect(results.toSorted()).toEqual(["Error: down", "retried"]);
  });

  test("keeps the newer value when a former holder finishes late", async () => {
    const [first, second] = await startInstances();
    await Promise.allSettled([
      first.cached("token", async () => {
        await second.locks.forceRelease("refresh:token", { any: true, grace: 0 });
        await second.cached("token", async () => token("newer"));
        return token("stale");
      }),
    ]);
    expect(await second.cache.get("token")).toBe("newer");
  });
});
