import { Stopwatch } from "@dlock/conformance";
import { createLocks, type Lock, type LockProvider } from "@dlock/core";
import { isSelected, startZooKeeperEnsemble } from "@dlock/testbed";
import { acquireClaim, assertFasterThan, deadlineIn, name, sleep, until } from "@dlock/testbed/kit";
import { afterAll, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { forwardTo } from "../forwarder.js";
import { opener } from "../open-provider.js";

describe.runIf(isSelected("zookeeper"))("an ensemble of three", async () => {
  // A follower that loses contact with its leader keeps replying for ten seconds.
  const ensemble = await startZooKeeperEnsemble(3, { syncLimit: "100" });
  afterAll(() => ensemble.stop());
  beforeEach(() => ensemble.settle());
  const open = opener((close) => onTestFinished(close));

  async function locksOf(provider: LockProvider) {
    const locks = await createLocks(provider, { backendTimeout: 30_000 });
    onTestFinished(() => locks.close());
    return locks;
  }

  /** Starts a waiter, and records when it gets the lock. */
  function wait(locks: Awaited<ReturnType<typeof locksOf>>, key: string) {
    const seen: { lock?: Lock; at?: number } = {};
    const served = locks.acquire(key).then((lock) => Object.assign(seen, { lock, at: performance.now() }));
    served.catch(() => {});
    return { seen, served };
  }

  function recordLoss(lock: Lock) {
    const loss: { at?: number } = {};
    lock.signal.addEventListener("abort", () => (loss.at = performance.now()));
    return loss;
  }

  test.each(["killed", "stopped"] as const)("holds and queue entries survive a leader that is %s", async (how) => {
    const key = name();
    const side = () => open(ensemble.url, { sessionTimeout: 60_000 });
    const sides = [side(), side()] as const;
    const [holder, other] = [await locksOf(sides[0].provider), await locksOf(sides[1].provider)];
    const lock = await holder.acquire(key);
    const { seen, served } = wait(other, key);
    await until(async () => (await holder.inspect(key)).waiters.length === 1);
    const leader = await ensemble.leader();
    if (how === "killed") await leader.server.kill();
    else await leader.server.pause();
    onTestFinished(() => (how === "killed" ? leader.server.restart({ keepData: true }) : leader.server.resume()));
    await ensemble.settle(ensemble.nodes.filter((node) => node !== leader));
    await until(() => sides.every(({ notices }) => notices.some(({ code }) => code === "RECONNECTED")));
    lock.throwIfLost(30_000);
    expect((await holder.inspect(key)).waiters).toHaveLength(1);
    expect(seen.lock).toBeUndefined();
    expect(await lock.release()).toBe(true);
    const { lock: next } = await served;
    expect(next.fencingToken).toBeGreaterThan(lock.fencingToken);
    await next.release();
  });

  test("a hold survives a paused server behind the only address", async () => {
    const [follower, ...others] = await ensemble.followers();
    if (follower === undefined) throw new Error("there is no follower");
    const forwarder = await forwardTo(follower.port);
    const sessionTimeout = 6_000;
    const { provider } = open(`zookeeper://127.0.0.1:${forwarder.port}`, { sessionTimeout, tickTime: undefined });
    const lock = await (await locksOf(provider)).acquire(name());
    // A session is guaranteed for longer right after the connect than later on.
    await sleep(sessionTimeout);
    await follower.server.pause();
    onTestFinished(() => follower.server.resume());
    forwarder.targetPort = (others[0] ?? (await ensemble.leader())).port;
    await sleep(sessionTimeout);
    lock.throwIfLost();
  });

  test("a client that connects while there is no quorum gets an error that says so", async () => {
    const [left, ...others] = ensemble.nodes;
    for (const node of others) await node.server.kill();
    onTestFinished(async () => void (await Promise.all(others.map((node) => node.server.restart({ keepData: true })))));
    const locks = await createLocks(`${left?.url}/locks`, { backendTimeout: 5_000 });
    onTestFinished(() => locks.close());
    await expect(locks.acquire(name())).rejects.toMatchObject({
      code: "LOCK_BACKEND",
      retryable: true,
      message: expect.stringContaining("the server has no quorum at present"),
    });
  });

  test("losing the majority ends the hold in time and grants nothing, and locking resumes when it returns", async () => {
    const key = name();
    const sessionTimeout = 3_000;
    const [holder, other] = [
      await locksOf(open(ensemble.url, { sessionTimeout }).provider),
      await locksOf(open(ensemble.url, { sessionTimeout }).provider),
    ];
    const lock = await holder.acquire(key);
    const loss = recordLoss(lock);
    const { seen, served } = wait(other, key);
    await sleep(500);
    const watch = new Stopwatch();
    const followers = await ensemble.followers();
    // Restore the servers even after a failure, because later tests need all three.
    let back: Promise<unknown> | undefined;
    const restartFollowers = () =>
      (back ??= Promise.all(followers.map(({ server }) => server.restart({ keepData: true }))));
    onTestFinished(async () => void (await restartFollowers()));
    await Promise.all(followers.map(({ server }) => server.kill()));
    await until(() => loss.at !== undefined);
    assertFasterThan(await watch.elapsed(), sessionTimeout + 100);
    await sleep(2_000);
    expect(seen.lock).toBeUndefined();
    expect(await lock.release()).toBe(false);
    await restartFollowers();
    const { lock: next } = await served;
    expect(next.fencingToken).toBeGreaterThan(lock.fencingToken);
    await next.release();
    expect(await holder.withLock(key, async () => "works")).toBe("works");
  });

  test("a holder whose follower is cut off from the leader is notified before another client gets the lock", async () => {
    const [follower] = await ensemble.followers();
    const leader = await ensemble.leader();
    if (follower === undefined) throw new Error("there is no follower");
    const sessionTimeout = 2_000;
    for (let round = 0; round < 3; round++) {
      const key = name();
      const holder = await locksOf(open(follower.url, { sessionTimeout }).provider);
      const other = await locksOf(open(leader.url, { sessionTimeout }).provider);
      const lock = await holder.acquire(key);
      const loss = recordLoss(lock);
      const { seen, served } = wait(other, key);
      await sleep(500 + round * 70);
      lock.throwIfLost();
      ensemble.between(leader, follower).freeze();
      await served;
      // The partitioned follower still replies to reads.
      expect(await follower.role()).toBe("follower");
      expect(loss.at).toBeDefined();
      expect(loss.at).toBeLessThan(seen.at ?? 0);
      ensemble.between(leader, follower).heal();
      expect(await lock.release()).toBe(false);
      seen.lock?.throwIfLost();
      await seen.lock?.release();
    }
  });

  test("a waiter whose turn has come does not trust a follower that has been partitioned since", async () => {
    const [follower] = await ensemble.followers();
    const leader = await ensemble.leader();
    if (follower === undefined) throw new Error("there is no follower");
    const { claim: here } = open(follower.url, { sessionTimeout: 2_000 });
    const { claim: there } = open(leader.url, { sessionTimeout: 20_000 });
    const key = name();
    const [holder, waiter, next] = [there(key), here(key), there(key)];
    await acquireClaim(holder);
    expect(await waiter.tryAcquire(deadlineIn())).toBeUndefined();
    expect(await next.tryAcquire(deadlineIn())).toBeUndefined();
    const turn = waiter.waitTurn(AbortSignal.timeout(5_000));
    await holder.release();
    await turn;
    ensemble.between(leader, follower).freeze();
    const token = await acquireClaim(next);
    await expect(waiter.tryAcquire(deadlineIn(1_500))).rejects.toMatchObject({ code: "LOCK_BACKEND", retryable: true });
    ensemble.between(leader, follower).heal();
    expect(await next.tryAcquire(deadlineIn())).toBe(token);
  });
});
