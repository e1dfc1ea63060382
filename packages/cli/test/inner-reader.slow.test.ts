import { createLocks } from "@dlock/core";
import { isSelected, openMariadb, openPostgres, openRedis, openZooKeeper } from "@dlock/testbed";
import { describe, expect, onTestFinished, test } from "vitest";

// This tests core. It is here because core cannot depend on the testbed, which depends on core.
const reading = { mode: "shared", reentrant: true } as const;

describe.each([
  ["redis", "", "shared", openRedis],
  ["zookeeper", "/inner-reader", "shared", openZooKeeper],
  ["postgres", "?strategy=version", "shared", openPostgres],
  ["postgres", "?strategy=advisory", "shared", openPostgres],
  ["postgres", "?strategy=for-update", "exclusive", openPostgres],
  ["mariadb", "?strategy=version", "shared", openMariadb],
] as const)("on %s%s", (backend, rest, mode, open) => {
  test.runIf(isSelected(backend))(`a reader that outlives its exclusive section is ${mode}`, async () => {
    const server = await open();
    onTestFinished(() => server.stop());
    await using locks = await createLocks(server.url + rest);
    await using other = await createLocks(server.url + rest);
    const key = crypto.randomUUID();

    const reader = await locks.withLock(key, () => locks.acquire(key, reading));
    await reader.extend();
    const second = await other.tryWithLock(key, { mode: "shared" }, () => {});
    expect([reader.mode, second !== undefined]).toEqual([mode, mode === "shared"]);
    expect(await other.tryAcquire(key)).toBeUndefined();
    expect(await reader.release()).toBe(true);

    // A release that follows the downgrade immediately leaves no hold behind.
    await locks.withLock(key, async (outer) => {
      const inner = await locks.acquire(key, reading);
      const downgrading = outer.release();
      await new Promise(setImmediate);
      expect(await Promise.all([downgrading, inner.release()])).toEqual([true, true]);
    });
    expect(await other.tryAcquire(key)).toBeDefined();
  });
});
