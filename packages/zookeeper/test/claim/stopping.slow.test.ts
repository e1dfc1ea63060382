import { createLocks, type Lock, type Locks, type Signal } from "@dlock/core";
import { leader } from "@dlock/core/recipes";
import { isSelected, openZooKeeper } from "@dlock/testbed";
import { assertFasterThan, name, sleep, until } from "@dlock/testbed/kit";
import { afterAll, describe, expect, test, type TestContext } from "vitest";

const sessionTimeout = 12_000;
const lost = { code: "LOCK_LOST" };

describe.runIf(isSelected("zookeeper")).concurrent("work that goes on after its signal", async () => {
  const zookeeper = await openZooKeeper();
  afterAll(() => zookeeper.stop());

  async function open({ onTestFinished }: TestContext) {
    const link = await zookeeper.link();
    const path = `/${name()}?sessionTimeout=${sessionTimeout}`;
    const [locks, rival] = [await createLocks(link.url + path), await createLocks(zookeeper.url + path)];
    onTestFinished(async () => {
      await Promise.all([locks.close(), rival.close()]);
      await link.close();
    });
    /** Resolves with the time of the abort, once the connection is back. The server keeps the session throughout. */
    async function loseCertainty(signal: Signal): Promise<number> {
      link.dropReplies();
      await until(() => signal.aborted);
      const abortedAt = performance.now();
      link.cut();
      link.heal();
      await until(() => locks.inspect("k").then(Boolean, () => false));
      return abortedAt;
    }
    /** Expects that the lock is still there. A machine that has slept through `limitMs` cannot tell. */
    async function expectHeld(abortedAt: number, limitMs: number): Promise<void> {
      await sleep(300);
      const { holders } = await rival.inspect("k");
      assertFasterThan(performance.now() - abortedAt, limitMs);
      expect(holders).toHaveLength(1);
    }
    const isFree = async () => (await rival.inspect("k")).holders.length === 0;
    return { locks, rival, loseCertainty, expectHeld, isFree };
  }

  test("a task keeps its node until it ends, and cannot re-enter its lock", async (context) => {
    const { locks, loseCertainty, expectHeld, isFree } = await open(context);
    const call = locks.withLock("k", async ({ signal }) => {
      const abortedAt = await loseCertainty(signal);
      await expect(locks.acquire("k", { reentrant: true })).rejects.toMatchObject(lost);
      await expectHeld(abortedAt, sessionTimeout / 2);
    });
    await call.then(
      () => expect.unreachable("the lock was not lost"),
      (error) => ("result" in error ? undefined : Promise.reject(error)),
    );
    await until(isFree, 1_000);
  });

  test("a task that hangs loses its node after half the session timeout", async (context) => {
    const { locks, loseCertainty, isFree } = await open(context);
    const lock = await new Promise<Lock>((resolve) => {
      void locks.withLock("k", (own) => new Promise(() => resolve(own)));
    });
    const abortedAt = await loseCertainty(lock.signal);
    await until(isFree, sessionTimeout / 2 + 1_000);
    expect(performance.now() - abortedAt).toBeGreaterThan(sessionTimeout / 4);
  });

  test.for<[string, (locks: Locks, lock: Lock) => Promise<Lock | undefined>]>([
    ["after a release", (locks, lock) => lock.release().then(() => locks.tryAcquire("k", { reentrant: true }))],
    ["without reentrant", (locks) => locks.tryAcquire("k")],
  ])("a task takes its key again %s", async ([, takeAgain], context) => {
    const { locks, loseCertainty } = await open(context);
    const call = locks.withLock("k", async (lock) => {
      await loseCertainty(lock.signal);
      const again = await takeAgain(locks, lock);
      return again !== undefined && again.fencingToken > lock.fencingToken;
    });
    await expect(call).rejects.toMatchObject({ ...lost, result: true });
  });

  test("a leader whose session is uncertain keeps its node until its body ends", async (context) => {
    const { locks, loseCertainty, expectHeld, isFree } = await open(context);
    for await (const term of leader(locks, "k", { lease: 30_000, renewDeadline: 20_000 }).terms()) {
      await expectHeld(await loseCertainty(term.signal), sessionTimeout / 2);
      break;
    }
    await until(isFree, 1_000);
  });
});
