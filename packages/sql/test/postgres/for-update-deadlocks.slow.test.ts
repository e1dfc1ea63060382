import { createLocks } from "@dlock/core";
import { describe, expect, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { newTable, openServers } from "../helpers/server.js";

describe.each(await openServers("postgres"))("long nested waits with for-update on $name", ({ database }) => {
  test("a note leaves one connection free, and gives up its own when the application needs it", async () => {
    const table = newTable();
    const open = () => openProvider(database.url, { strategy: "for-update", table, connections: 4 });
    const [roomy, nearlyFull, observer] = [open(), open(), open()];
    const warnings: unknown[] = [];
    const on = { warning: (notice: unknown) => void warnings.push(notice) };
    await using holder = await createLocks(observer);
    await using first = await createLocks(roomy, { on });
    await using sharesItsPool = await createLocks(roomy, { on });
    await using second = await createLocks(nearlyFull, { on });
    const notes = async () =>
      (await Array.fromAsync(observer.list!("*#dlock:waits"))).map(({ key }) => key.split("#")[0]);

    const hot = await holder.acquire("hot");
    await second.acquire("third");
    const calls = [second.withLock("b", () => second.withLock("hot", () => "ok"))];
    await expect.poll(async () => (await holder.inspect("b")).holders).toHaveLength(1);
    calls.push(first.withLock("a", () => first.withLock("hot", () => "ok")));
    // The wait under "b" is the older one, so its note would have come first.
    await expect.poll(notes, { timeout: 30_000, interval: 250 }).toEqual(["a"]);

    expect(await second.tryAcquire("fourth")).toBeDefined();
    for (const key of ["x", "y"]) expect(await sharesItsPool.tryAcquire(key)).toBeDefined();
    expect(await notes()).toEqual([]);
    await hot.release();
    expect(await Promise.all(calls)).toEqual(["ok", "ok"]);
    expect(warnings).toEqual([]);
  }, 60_000);
});
