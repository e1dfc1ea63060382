import { isSelected, startZooKeeper } from "@dlock/testbed";
import {
  acquireClaim,
  assertFasterThan,
  assertNoOverlap,
  becomesTrue,
  deadlineIn,
  name,
  requestFor,
  sleep,
  took,
  until,
} from "@dlock/testbed/kit";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { Session } from "../../src/client/session.js";
import { SessionValidity } from "../../src/client/session-validity.js";
import { zookeeperProvider } from "../../src/zookeeper-provider.js";
import { reaping } from "../harness.js";
import { opener } from "../open-provider.js";

describe.runIf(isSelected("zookeeper"))("the queue", async () => {
  const zookeeper = await startZooKeeper();
  const { tree } = zookeeper;
  afterAll(() => zookeeper.stop());
  const open = opener((close) => onTestFinished(close));
  test.each([
    ["fifo", 1],
    ["none", 2],
  ] as const)(
    "with order: %s, an uncontended lock costs one round trip to acquire and %i to release",
    async (order, releaseTrips) => {
      // If the lock node were reaped meanwhile, recreating it would cost a round trip.
      const calm = await startZooKeeper(reaping);
      onTestFinished(() => calm.stop());
      const way = await calm.link();
      const { claim } = open(way.url, { sessionTimeout: 30_000, order });
      const key = name();
      const [first, second] = [claim(key), claim(key)];
      await acquireClaim(first);
      await first.release();
      way.delay(300);
      for (const [send, trips] of [
        [() => acquireClaim(second), 1],
        [() => second.release(), releaseTrips],
      ] as const) {
        const from = performance.now();
        // A round trip takes 600 ms.
        assertFasterThan(await took(send()), trips * 600 + 550);
        expect(performance.now() - from).toBeGreaterThan(trips * 595);
      }
    },
  );

  test.each([10, 500])("a release wakes one of %i waiters", async (size) => {
    const providers = Array.from({ length: 5 }, () => open(zookeeper.url, { sessionTimeout: 30_000 }));
    const key = name();
    const holder = providers[0]?.claim(key);
    if (holder === undefined) throw new Error("unreachable");
    await acquireClaim(holder);
    const waiters = Array.from({ length: size }, (_, n) => providers[n % 5]?.claim(key)).filter(
      (one) => one !== undefined,
    );
    for (const waiter of waiters) expect(await waiter.tryAcquire(deadlineIn())).toBeUndefined();
    const watched = [...(await zookeeper.watches()).keys()].filter((path) => path.startsWith(`/${key}/`));
    expect(watched).toHaveLength(size);
    let queue = [holder, ...waiters];
    for (let served = 0; served < 8; served++) {
      const [first, next, ...others] = queue;
      const counted = await zookeeper.count(async () => {
        await first?.release();
        await acquireClaim(next ?? holder);
      });
      expect(counted["sum_node_deleted_watch_count"]).toBe(1);
      expect(Object.keys(counted).filter((counter) => /^sum_.*watch_count$/.test(counter))).toEqual([
        "sum_node_deleted_watch_count",
      ]);
      queue = next ? [next, ...others] : [];
    }
  });

  test.each([
    { provenShare: 0.9, ageMs: 0, checks: 0 },
    { provenShare: 0.9, ageMs: 600, checks: 1 },
    { provenShare: 0.4, ageMs: 0, checks: 1 },
  ])(
    "a woken waiter sends $checks checks to the leader if its session is proven for $provenShare of its timeout, $ageMs ms after a write",
    async ({ provenShare, ageMs, checks }) => {
      // The provider comes from the sources, because the build has a `Session` class of its own.
      const provider = zookeeperProvider({ url: `${zookeeper.url}/` }, { sessionTimeout: 30_000 });
      onTestFinished(() => provider.close());
      const claim = (key: string) => provider.claim(requestFor(key));
      const key = name();
      const [holder, waiter] = [claim(key), claim(key)];
      const token = await acquireClaim(holder);
      expect(await waiter.tryAcquire(deadlineIn())).toBeUndefined();
      onTestFinished(() => void vi.restoreAllMocks());
      const writes = vi.spyOn(SessionValidity.prototype, "recordLeaderReply");
      await holder.release();
      // Fix the age of the release, so that a busy machine cannot change it.
      const validity = writes.mock.contexts.at(-1) as SessionValidity;
      const isFresh = validity.isFresh(writes.mock.lastCall![0].at + ageMs);
      vi.spyOn(validity, "isFresh").mockReturnValue(isFresh);
      vi.spyOn(Session.prototype, "certainUntil").mockImplementation(function (this: Session) {
        return performance.now() + this.timeoutMs * provenShare;
      });
      const checkNode = vi.spyOn(Session.prototype, "checkNode");
      expect(await waiter.tryAcquire(deadlineIn())).toBeGreaterThan(token);
      expect(checkNode).toHaveBeenCalledTimes(checks);
    },
  );

  test("a floor that another process raised applies immediately, even if the offset was cached", async () => {
    const [{ claim }, { claim: other }] = [open(zookeeper.url), open(zookeeper.url)];
    const key = name();
    for (let round = 0; round < 5; round++) {
      const before = claim(key);
      await acquireClaim(before);
      await before.release();
      const raiser = other(key);
      const floor = (await acquireClaim(raiser)) + 10n ** 9n;
      expect(await raiser.raise(floor)).toBe(true);
      await raiser.release();
      const after = claim(key);
      expect(await acquireClaim(after)).toBeGreaterThan(floor);
      await after.release();
    }
  });

  test("only the offset and the chroot remain in the tree", async () => {
    for (const order of ["fifo", "none"] as const) {
      const { claim, provider } = open(`${zookeeper.url}/residue/here`, { order });
      const keys = Array.from({ length: 5 }, name);
      const once = async (key: string) => {
        const mine = claim(key);
        await acquireClaim(mine);
        await mine.release();
        const passer = claim(key, { join: false });
        if ((await passer.tryAcquire(deadlineIn())) !== undefined) await passer.release();
      };
      await Promise.all(keys.flatMap((key) => [once(key), once(key), once(key)]));
      await provider.close();
      const left = async () => (await tree.paths("/residue")).toSorted();
      await becomesTrue(async () => (await left()).length <= 2, 30_000);
      expect(await left()).toEqual(["/residue/here", "/residue/here/%offset"]);
    }
  });

  test("a lock whose empty lock node was deleted continues with larger tokens", async () => {
    const { claim } = open(zookeeper.url);
    const key = name();
    const tokens: bigint[] = [];
    for (let round = 0; round < 3; round++) {
      const mine = claim(key);
      tokens.push(await acquireClaim(mine));
      await mine.release();
      await until(async () => !(await tree.paths()).includes(`/${key}`));
    }
    expect(tokens).toEqual(tokens.toSorted((one, other) => (one < other ? -1 : 1)));
  });

  test("arrival order is kept after the sequence counter overflows", async () => {
    const { claim, provider } = open(zookeeper.url);
    // The last one is that of the node that comes next.
    for (const used of ["0-lock-2147483647", "0-lock--2147483648", "0-lock--000000001", "z-lock-0000000001"]) {
      const key = name();
      const older = `_c_${used}`;
      await tree.create(`/${key}/${older}`, "older");
      const mine = claim(key, { owner: "ours" });
      expect(await mine.tryAcquire(deadlineIn())).toBeUndefined();
      await tree.create(`/${key}/_c_0-lock--2147483647`, "younger");
      const { holders, waiters } = await provider.inspect(key);
      expect([...holders, ...waiters].map(({ owner }) => owner).slice(0, 2), used).toEqual(["older", "ours"]);
      await tree.remove(`/${key}/${older}`);
      await acquireClaim(mine, 2_000);
    }
  });

  test("both orders exclude each other", async () => {
    const key = name();
    let [inside, served] = [0, 0];
    const contend = async (order: "fifo" | "none") => {
      const { claim } = open(zookeeper.url, { order, sessionTimeout: 30_000 });
      for (let round = 0; round < 10; round++) {
        const mine = claim(key);
        await acquireClaim(mine);
        assertNoOverlap(++inside);
        await sleep(1);
        inside--;
        served++;
        await mine.release();
      }
    };
    await Promise.all([contend("fifo"), contend("none"), contend("fifo"), contend("none")]);
    expect(served).toBe(40);
  });

  test("a claim that reaches the head of the queue blocks others, and gets the lock on its next attempt", async () => {
    const { claim } = open(zookeeper.url);
    const key = name();
    const [holder, first, second] = [claim(key), claim(key), claim(key)];
    await acquireClaim(holder);
    await first.tryAcquire(deadlineIn());
    await second.tryAcquire(deadlineIn());
    await holder.release();
    expect(await second.tryAcquire(deadlineIn())).toBeUndefined();
    expect(first.certainUntil()).toBe(Number.NEGATIVE_INFINITY);
    await acquireClaim(first);
    expect(first.certainUntil()).toBeGreaterThan(performance.now());
  });

  test("a waiter's token exceeds what the holder raised meanwhile", async () => {
    const { claim } = open(`${zookeeper.url}/raised`);
    const key = name();
    const [holder, waiter] = [claim(key), claim(key)];
    const token = await acquireClaim(holder);
    expect(await waiter.tryAcquire(deadlineIn())).toBeUndefined();
    expect(await holder.raise(2n ** 60n)).toBe(true);
    expect(await holder.tryAcquire(deadlineIn())).toBe(token);
    await holder.release();
    expect(await acquireClaim(waiter)).toBeGreaterThan(2n ** 60n);
  });
});
