import { createLocks, type Locks } from "@dlock/core";
import { isSelected, startZooKeeper } from "@dlock/testbed";
import { acquireClaim, deadlineIn, name, until } from "@dlock/testbed/kit";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { opener } from "../open-provider.js";

describe.runIf(isSelected("zookeeper"))("empty lock nodes, on a server that never removes them", async () => {
  const zookeeper = await startZooKeeper({
    "-Dznode.container.checkIntervalMs": "3600000",
    "-Dzookeeper.enforceQuota": "true",
  });
  const { tree } = zookeeper;
  afterAll(() => zookeeper.stop());
  const open = opener((close) => onTestFinished(close));

  async function openLocks(chroot: string): Promise<Locks> {
    const locks = await createLocks(zookeeper.url + chroot);
    onTestFinished(() => locks.close());
    return locks;
  }

  async function keysIn(chroot: string): Promise<string[]> {
    const paths = await tree.paths(chroot);
    return paths.map((path) => path.slice(chroot.length + 1)).filter((path) => !/[%/]/.test(path));
  }

  /** Resolves when the sweeper has handled every key that was released before. */
  async function sweepOf(locks: Locks, chroot: string): Promise<void> {
    await locks.withLock("marker", () => {});
    await expect.poll(() => keysIn(chroot)).not.toContain("marker");
  }

  async function setQuota(chroot: string, limit: string): Promise<void> {
    await tree.create(`/zookeeper/quota${chroot}/zookeeper_limits`, `count=-1,bytes=-1=;${limit}`);
    await tree.create(`/zookeeper/quota${chroot}/zookeeper_stats`, "count=0,bytes=0");
  }

  test.each([
    ["exclusive locks", "", {}],
    ["readers", "", { mode: "shared" }],
    ["permits", "", { limit: 3 }],
    ["locks without a queue", "?order=none", {}],
  ] as const)("are deleted after %s, and tokens keep increasing", async (_, query, options) => {
    const chroot = `/${name()}`;
    const locks = await openLocks(chroot + query);
    const tokenOf = (key: string): Promise<bigint> => locks.withLock(key, options, (lock) => lock.fencingToken);
    const first = await tokenOf("order:0");
    await Promise.all(Array.from({ length: 300 }, (__, index) => tokenOf(`order:${index + 1}`)));
    await expect.poll(() => tree.paths(chroot)).toEqual([`${chroot}/%offset`]);
    expect(await tokenOf("order:0")).toBeGreaterThan(first);
  });

  test("a raised token stays raised after the lock node is deleted", async () => {
    const chroot = `/${name()}`;
    const claim = open(zookeeper.url + chroot).claim("key");
    const floor = (await acquireClaim(claim)) + 10n ** 12n;
    await claim.raise(floor);
    await claim.release();
    await expect.poll(() => keysIn(chroot)).toEqual([]);
    expect(await acquireClaim(open(zookeeper.url + chroot).claim("key"))).toBeGreaterThan(floor);
  });

  test("the creator deletes a lock node that another process was the last to use", async () => {
    const chroot = `/${name()}`;
    const [creator, other] = [await openLocks(chroot), await openLocks(chroot)];
    const first = await creator.acquire("key", { mode: "shared" });
    const last = await other.acquire("key", { mode: "shared" });
    await first.release();
    await sweepOf(creator, chroot);
    expect((await other.inspect("key")).holders).toHaveLength(1);
    await last.release();
    await expect.poll(() => keysIn(chroot)).toEqual([]);
  });

  test("the lock node of a lost hold is deleted", async () => {
    const chroot = `/${name()}`;
    const { claim, provider } = open(zookeeper.url + chroot);
    const lost = claim("key");
    await acquireClaim(lost);
    await provider.forceRelease("key");
    await until(() => lost.lost.aborted);
    await lost.release();
    await expect.poll(() => keysIn(chroot)).toEqual([]);
  });

  test("persistent nodes stay, also one that has replaced a container", async () => {
    const chroot = `/${name()}`;
    await tree.create(`${chroot}/persistent`);
    const locks = await openLocks(chroot);
    await locks.withLock("persistent", () => {});
    const lock = await locks.acquire("replaced");
    await tree.remove(`${chroot}/replaced`);
    await tree.create(`${chroot}/replaced`);
    await lock.release();
    const kazoo = await openLocks(`${chroot}?curator=kazoo`);
    await kazoo.withLock("kazoo", () => {});
    await kazoo.close();
    await sweepOf(locks, chroot);
    expect(await keysIn(chroot)).toEqual(["kazoo", "persistent", "replaced"]);
  });

  test("a container in which kazoo was seen is left to the server", async () => {
    const chroot = `/${name()}`;
    const { claim, provider } = open(zookeeper.url + chroot);
    const [holder, waiter] = [claim("key"), claim("key")];
    await acquireClaim(holder);
    const foreign = await tree.create(`${chroot}/key/0f__lock__`, "", { sequential: true });
    await waiter.tryAcquire(deadlineIn());
    await tree.remove(foreign);
    await Promise.all([holder.release(), waiter.release()]);
    await provider.close();
    expect(await keysIn(chroot)).toEqual(["key"]);
  });

  test("close deletes what was just released", async () => {
    const chroot = `/${name()}`;
    const locks = await openLocks(chroot);
    await locks.withLock("key", () => {});
    await locks.close();
    expect(await keysIn(chroot)).toEqual([]);
  });

  test("a chroot that was deleted is created again", async () => {
    const chroot = `/${name()}`;
    const locks = await openLocks(`${chroot}/locks`);
    const before = await locks.withLock("one", (lock) => lock.fencingToken);
    await expect.poll(() => keysIn(`${chroot}/locks`)).toEqual([]);
    await tree.remove(chroot);
    expect((await locks.tryAcquire("other"))?.fencingToken).toBeGreaterThan(before);
  });

  test("released keys do not use up a quota", async () => {
    const chroot = `/${name()}`;
    await tree.create(chroot);
    await setQuota(chroot, "countHardLimit=8");
    const locks = await openLocks(chroot);
    for (let index = 0; index < 40; index++) {
      expect(await (await locks.tryAcquire(`order:${index}`))?.release()).toBe(true);
    }
  });

  test("a call that a quota refuses leaves no lock node", async () => {
    const chroot = `/${name()}`;
    await tree.create(chroot);
    // A lock node has no data, so this quota refuses only the node of the claim.
    await setQuota(chroot, "byteHardLimit=100");
    const locks = await openLocks(chroot);
    await locks.acquire("held", { owner: "short" });
    await expect(locks.tryAcquire("refused", { owner: "x".repeat(100) })).rejects.toThrow(
      /QUOTA_EXCEEDED: create \S+\/refused\/_c_/,
    );
    expect(await keysIn(chroot)).toEqual(["held"]);
  });

  test("calls that a quota refuses at the same time share their sweeps", async () => {
    const chroot = `/${name()}`;
    await tree.create(chroot);
    await setQuota(chroot, "byteHardLimit=100");
    const locks = await openLocks(chroot);
    await locks.acquire("held", { owner: "short" });
    const keys = Array.from({ length: 100 }, (_, index) => `refused:${index}`);
    const refuse = (key: string): Promise<void> =>
      expect(locks.tryAcquire(key, { owner: "x".repeat(100) })).rejects.toThrow("QUOTA_EXCEEDED");
    const counts = await zookeeper.count(() => Promise.all(keys.map(refuse)));
    // A call makes at most two attempts, each with up to nine requests.
    expect(counts["packets_received"]).toBeLessThan(20 * keys.length);
    expect(await keysIn(chroot)).toEqual(["held"]);
  });
});
