import { createLocks, type Locks } from "@dlock/core";
import { isSelected, startZooKeeper, type StartedZooKeeper } from "@dlock/testbed";
import { assertFasterThan, name, took } from "@dlock/testbed/kit";
import { beforeEach, describe, expect, onTestFinished, test } from "vitest";

describe.runIf(isSelected("zookeeper"))("after a restore from a backup", () => {
  let zookeeper: StartedZooKeeper;
  beforeEach(async () => {
    zookeeper = await startZooKeeper();
    return () => zookeeper.stop();
  });

  async function locksOf(): Promise<Locks> {
    const locks = await createLocks(`${zookeeper.url}/?sessionTimeout=20000`);
    onTestFinished(() => locks.close());
    return locks;
  }

  const tokenFrom = (locks: Locks, key: string) => locks.withLock(key, (lock) => lock.fencingToken);

  test("after a restore tokens keep increasing, both for processes that have seen later ones and for new processes", async () => {
    const key = name();
    const old = await locksOf();
    await tokenFrom(old, key);
    const restore = await zookeeper.backUp();
    let last = 0n;
    for (let turn = 0; turn < 20; turn++) last = await tokenFrom(turn % 2 === 0 ? old : await locksOf(), key);
    for (let round = 0; round < 2; round++) {
      await restore();
      for (const locks of round === 0 ? [await locksOf(), old] : [old, await locksOf()]) {
        const next = await tokenFrom(locks, key);
        expect(next).toBeGreaterThan(last);
        last = next;
      }
    }
  });

  test("after a restore a lock that was released long ago is free, even if its former holder is still running", async () => {
    const [key, held] = [name(), name()];
    const [old, other] = [await locksOf(), await locksOf()];
    const lock = await old.acquire(key);
    const kept = await old.acquire(held);
    const restore = await zookeeper.backUp();
    await lock.release();
    // Other clients add transactions, so that the returning process cannot see that some are missing.
    await restore();
    for (let turn = 0; turn < 20; turn++) await other.withLock(name(), () => {});
    assertFasterThan(await took(other.withLock(key, () => {})), 5_000);
    await old.withLock(key, () => {});
    // The lock that the process held throughout stays held.
    kept.throwIfLost();
    expect(await other.tryAcquire(held)).toBeUndefined();
    expect(await kept.release()).toBe(true);
  });
});
