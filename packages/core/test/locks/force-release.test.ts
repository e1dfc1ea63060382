import { createLocks, type LockProvider } from "@dlock/core";
import { migrate, quorum } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { expect, test, vi } from "vitest";
import { faulty, sleep, useVirtualTime } from "../support.js";

useVirtualTime();

/** A holder, and an operator whose provider has only these of the optional methods. */
async function held(...methods: readonly (keyof LockProvider)[]) {
  const provider = memoryProvider({ now: () => Date.now() });
  const offered = Object.fromEntries(methods.map((name) => [name, (provider[name] as Function).bind(provider)]));
  const holder = await createLocks(provider, { owner: "web:1" });
  const operator = await createLocks({
    guarantees: provider.guarantees,
    claim: (one) => provider.claim(one),
    ...offered,
  });
  const lock = await holder.acquire("k");
  return { provider, holder, operator, lock, fencingToken: lock.fencingToken };
}

test("a hung holder blocks others for half of its ttl after it was notified", async () => {
  const { operator, lock, fencingToken } = await held("inspect", "revoke", "evict");
  const forced = operator.forceRelease("k", { fencingToken });
  await vi.advanceTimersByTimeAsync(10_001);
  expect(lock.signal.reason).toMatchObject({ code: "LOCK_LOST", revoked: true });
  await vi.advanceTimersByTimeAsync(14_000);
  expect((await operator.inspect("k")).holders).toHaveLength(1);
  await vi.advanceTimersByTimeAsync(1_500);
  expect(await forced).toMatchObject({ ended: [{ owner: "web:1", fencingToken }], certain: true });
});

test("a holder that releases on notification leaves immediately after signing the receipt", async () => {
  const { provider, operator, lock, fencingToken } = await held("inspect", "revoke", "evict");
  const forced = operator.forceRelease("k", { fencingToken });
  await vi.advanceTimersByTimeAsync(1);
  const inspect = provider.inspect!.bind(provider);
  Object.assign(provider, { inspect: (key: string) => sleep(100).then(() => inspect(key)) });
  await expect(lock.extend()).rejects.toMatchObject({ revoked: true });
  await lock.release();
  await vi.advanceTimersByTimeAsync(50);
  expect((await inspect("k")).holders).toHaveLength(1);
  await vi.advanceTimersByTimeAsync(100);
  expect((await inspect("k")).holders).toEqual([]);
  await vi.advanceTimersByTimeAsync(1_000);
  expect(await forced).toMatchObject({ certain: true });
});

test("a holder does not check for a receipt when its hold is lost for another reason", async () => {
  const { provider, holder } = await held();
  const inspect = vi.fn();
  Object.assign(provider, { inspect });
  await holder.close();
  expect(inspect).not.toHaveBeenCalled();
});

test("a hold that something else ends during the wait is over, but the result is not certain", async () => {
  const { provider, operator, lock, fencingToken } = await held("inspect", "revoke", "evict");
  const forced = operator.forceRelease("k", { fencingToken });
  await vi.advanceTimersByTimeAsync(1_000);
  await provider.forceRelease!("k");
  await vi.advanceTimersByTimeAsync(3_000);
  expect(await forced).toMatchObject({ ended: [{ fencingToken }], certain: false });
  expect(lock.signal.aborted).toBe(false);
  for await (const status of provider.list!("*")) expect.unreachable(`${status.key} is left behind`);
});

test("list omits receipts, so releasing all locks does not sign one on its holder's behalf", async () => {
  const { provider, holder, operator, lock, fencingToken } = await held("inspect", "revoke", "evict");
  await holder.acquire("mine#forced:1");
  const forced = operator.forceRelease("k", { fencingToken });
  await vi.advanceTimersByTimeAsync(1_000);
  const [sweeper, keys] = [await createLocks(provider), [] as string[]];
  for await (const { key } of sweeper.list()) keys.push(key);
  const swept = Promise.all(
    keys.map((key) => sweeper.forceRelease(key, { any: true, grace: key === "k" ? 0 : 1_000 })),
  );
  await vi.advanceTimersByTimeAsync(4_000);
  await swept;
  expect([lock.signal.aborted, (await forced).certain]).toEqual([false, false]);
  expect(keys.toSorted()).toEqual(["k", "mine#forced:1"]);
});

test("an unresponsive holder's lease expires, and the result is certain", async () => {
  const { holder, operator } = await held("inspect", "revoke", "evict");
  await holder.acquire("silent", { ttl: 5_000, autoRenew: false });
  const forced = operator.forceRelease("silent", { any: true });
  await vi.advanceTimersByTimeAsync(5_500);
  expect(await forced).toMatchObject({ ended: [{ owner: "web:1" }], certain: true });
});

test("a holder of the same locks is notified immediately, and close does not leave its hold behind", async () => {
  const { holder, operator, lock } = await held("inspect");
  const forced = holder.forceRelease("k", { any: true }).catch((error: unknown) => error);
  await vi.advanceTimersByTimeAsync(1);
  expect(lock.signal.aborted).toBe(true);
  await Promise.all([holder.close(), vi.advanceTimersByTimeAsync(100)]);
  expect((await operator.inspect("k")).holders).toEqual([]);
  expect(await forced).toMatchObject({ code: "LOCK_CLOSED" });
});

test("of two readers of the same locks, only the one with the token is notified", async () => {
  const { holder } = await held();
  const readers = [await holder.acquire("r", { mode: "shared" }), await holder.acquire("r", { mode: "shared" })];
  await holder.forceRelease("r", { fencingToken: readers[1]!.fencingToken, grace: 0 });
  expect(readers.map(({ signal }) => signal.aborted)).toEqual([false, true]);
});

test("if the backend cannot evict, the call rejects after the grace period and the revocation stands", async () => {
  const { operator, lock, fencingToken } = await held("inspect", "revoke");
  await expect(operator.forceRelease("k", { fencingToken, grace: 0 })).rejects.toThrow(/"web:1" did not release "k"/);
  await vi.advanceTimersByTimeAsync(10_001);
  expect(lock.signal.aborted).toBe(true);
});

test("an adapter that can only end all holds does so, and rejects a token", async () => {
  const { operator, fencingToken } = await held("inspect", "forceRelease");
  await expect(operator.forceRelease("k", { fencingToken })).rejects.toMatchObject({ code: "LOCK_CONFIG" });
  expect(await operator.forceRelease("k", { any: true })).toMatchObject({ ended: [{ fencingToken }], certain: false });
  expect((await operator.inspect("k")).holders).toEqual([]);
});

test.each([
  undefined,
  null,
  {},
  { any: false },
  { fencingToken: 1 },
  { any: true, fencingToken: 1n },
  { any: true, grace: -1 },
])("%o ends nothing", async (options) => {
  const { operator } = await held("inspect", "evict");
  await expect(operator.forceRelease("k", options as never)).rejects.toMatchObject({ code: "LOCK_CONFIG" });
  expect((await operator.inspect("k")).holders).toHaveLength(1);
});

test("certainFor counts down from the ttl less the drift, starts again with a renewal, and is 0 after the end", async () => {
  const { lock } = await held();
  await vi.advanceTimersByTimeAsync(5_000);
  expect(lock.certainFor()).toBeCloseTo(25_000 - 302);
  await lock.extend();
  expect(lock.certainFor()).toBeCloseTo(30_000 - 302);
  await lock.release();
  expect(lock.certainFor()).toBe(0);
});

/** A quorum of three. `reach` and `read` take the index of a member that the client cannot reach. */
function threeMembers() {
  const members = [memoryProvider(), memoryProvider(), memoryProvider()];
  const fail = () => Promise.reject(new Error("unreachable"));
  const down = { ...memoryProvider(), ...faulty({ tryAcquire: fail }), inspect: fail };
  const reach = (without?: number) =>
    createLocks(quorum(without === undefined ? members : members.with(without, down)));
  async function read(ttl: number, without?: number) {
    const lock = await (await reach(without)).acquire("k", { mode: "shared", ttl });
    lock.signal.addEventListener("abort", () => void lock.release());
    await sleep(10);
    return lock;
  }
  return { reach, read };
}

test("on a quorum, any ends every reader of one process", async () => {
  const { reach, read } = threeMembers();
  const readers = [await read(30_000), await read(3_000)];
  const { ended, certain } = await (await reach()).forceRelease("k", { any: true });
  expect([ended.length, certain, ...readers.map(({ signal }) => signal.aborted)]).toEqual([2, true, true, true]);
});

test("on a quorum, the result is not certain while a reader on another majority goes on", async () => {
  const { reach, read } = threeMembers();
  const older = await read(300_000, 2);
  await read(3_000, 0);
  const { certain } = await (await reach()).forceRelease("k", { any: true });
  expect([older.signal.aborted, certain]).toEqual([false, false]);
});

test("on a quorum, any finds a hold whose majority includes a member that the operator cannot reach", async () => {
  const { reach, read } = threeMembers();
  const reader = await read(3_000, 2);
  expect((await (await reach(0)).forceRelease("k", { any: true })).ended).toHaveLength(1);
  expect(reader.signal.aborted).toBe(true);
});

test("on a quorum whose members issue different tokens, any evicts every reader of one process", async () => {
  const members = [memoryProvider(), memoryProvider(), memoryProvider()];
  for (const member of members) {
    const reader = await createLocks(member);
    await Promise.all([1, 2, 3].map(() => reader.acquire("k", { mode: "shared" })));
    await sleep(10);
  }
  const operator = await createLocks(quorum(members));
  expect((await operator.forceRelease("k", { any: true, grace: 0 })).ended).toHaveLength(3);
  expect(await operator.tryAcquire("k")).toBeDefined();
});

test("the token of a local hand-off, which the backend does not list, gives an uncertain result", async () => {
  await using locks = await createLocks("memory:");
  const options = { handoff: { local: 5 } };
  const first = await locks.acquire("k", options);
  const waiting = locks.acquire("k", options);
  await first.extend();
  await first.release();
  const { fencingToken } = await waiting;
  expect(await locks.forceRelease("k", { fencingToken })).toEqual({ ended: [], certain: false });
});

test("the token of a local hand-off also gives an uncertain result after a downgrade, beside another reader", async () => {
  await using locks = await createLocks("memory:");
  const options = { handoff: { local: 5 } };
  const first = await locks.acquire("k", options);
  const waiting = locks.acquire("k", options);
  await first.extend();
  await first.release();
  const downgraded = await waiting;
  await downgraded.downgrade();
  await locks.acquire("k", { mode: "shared" });
  const { fencingToken } = downgraded;
  expect(await locks.forceRelease("k", { fencingToken })).toEqual({ ended: [], certain: false });
});

test.each([
  { kind: "an exclusive holder", options: {}, olderHolders: 0 },
  { kind: "a reader", options: { mode: "shared" as const }, olderHolders: 2 },
  { kind: "a permit", options: { limit: 3 }, olderHolders: 2 },
])("one backend of a migration is not certain of the token that $kind got from the other", async (example) => {
  const from = memoryProvider({ now: () => Date.now() });
  const to = memoryProvider({ now: () => Date.now() + 1_000 });
  await using operator = await createLocks(from);
  await using migrating = await createLocks(migrate({ from, to, names: { from: "a", to: "b" } }));
  for (let count = 0; count < example.olderHolders; count++) await operator.acquire("k", example.options);
  const { fencingToken, signal } = await migrating.acquire("k", example.options);

  expect(await operator.forceRelease("k", { fencingToken })).toEqual({ ended: [], certain: false });
  expect(signal.aborted).toBe(false);
  expect(await migrating.forceRelease("k", { fencingToken })).toMatchObject({ ended: [{ fencingToken }] });
  expect(signal.aborted).toBe(true);
});

test("the token of a former holder gives a certain result while a later one has the lock", async () => {
  await using locks = await createLocks("memory:");
  const fencingToken = await locks.withLock("k", (lock) => lock.fencingToken);
  await locks.acquire("k");
  expect(await locks.forceRelease("k", { fencingToken })).toEqual({ ended: [], certain: true });
});
