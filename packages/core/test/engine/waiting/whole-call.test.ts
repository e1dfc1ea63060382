// A call of several steps gives each only the time that is left. Its errors must describe the call, not the step.
import { createLocks, type Locks } from "@dlock/core";
import { memoryProvider } from "@dlock/core/memory";
import { acquirePermits, nextStripe, striped, withLocks, withPermits } from "@dlock/core/recipes";
import { describe, expect, test } from "vitest";
import { asHelperLock, faulty, never, sleep, stall, useVirtualTime } from "../../support.js";

useVirtualTime();

const waitTimeout = 10_000;
const gate = "b#dlock:gate";
const failure = (call: Promise<unknown>): Promise<Error> =>
  call.then(
    () => expect.unreachable(),
    (error: Error) => error,
  );
const takePermits = (locks: Locks) => withPermits(locks, "b", { permits: 2, limit: 2, waitTimeout }, () => {});

/** Opens locks whose attempts for one key get no reply, and a rival whose attempts all do. */
async function openWithSilentKey(silentKey: string): Promise<{ locks: Locks; rival: Locks }> {
  const inner = memoryProvider();
  const provider = faulty({ tryAcquire: (send, _, { key }) => (key === silentKey ? never() : send()) }, inner);
  return { locks: await createLocks(provider), rival: await createLocks(inner) };
}

describe.for<[name: string, firstKey: string, call: (locks: Locks) => Promise<unknown>]>([
  ["withLocks", "a", (locks) => withLocks(locks, ["a", "b"], { waitTimeout }, () => {})],
  ["withPermits", gate, takePermits],
])("%s, after a long wait for its first lock,", ([, firstKey, call]) => {
  async function failWith(leftMs: number): Promise<Error> {
    const { locks, rival } = await openWithSilentKey("b");
    rival.on("warning", () => {});
    const first = await rival.acquire(firstKey, asHelperLock);
    setTimeout(() => void first.release(), waitTimeout - leftMs);
    return failure(call(locks));
  }

  test("does not blame the backend for a reply that is a little late", async () => {
    const message = '"b" was not free within 10000 ms';
    expect(await failWith(400)).toMatchObject({ code: "LOCK_TIMEOUT", key: "b", waitTimeout, message });
  });

  test("still reports a silent backend", async () => {
    expect(await failWith(700)).toMatchObject({ code: "LOCK_BACKEND", key: "b" });
  });
});

/** Many sets get their first keys 80 ms before their deadline, and then crowd each other. Resolves with the errors. */
async function crowdAtDeadline(limitMs: number): Promise<Error[]> {
  const inner = memoryProvider();
  const locks = await createLocks(faulty({ tryAcquire: (send) => sleep(50).then(send) }, inner));
  const firstKeys = Array.from({ length: 300 }, (_, index) => `a${index}`);
  const held = await (await createLocks(inner)).acquireAll(firstKeys);
  const takeSet = (key: string) => locks.acquireAll([key, `then ${key}`], { waitTimeout: limitMs });
  const calls = Promise.allSettled(firstKeys.map(takeSet));
  await sleep(limitMs - 80);
  await held.release();
  return (await calls).flatMap((call) => (call.status === "rejected" ? (call.reason as Error) : []));
}

test("a set that has waited nearly all its time for a holder does not blame a backlog", async () => {
  const errors = await crowdAtDeadline(waitTimeout);
  expect(errors.filter(({ message }) => message.startsWith('"then ')).length).toBeGreaterThan(0);
  expect(new Set(errors.map(({ name }) => name))).toEqual(new Set(["LockTimeoutError"]));
});

test("a set that spends much of its time in a backlog names its whole waitTimeout", async () => {
  const messages = (await crowdAtDeadline(250)).map(({ message }) => message);
  const limits = messages.filter((text) => /"then .*backlog/.test(text)).map((text) => /within \d+ ms/.exec(text)?.[0]);
  expect(new Set(limits)).toEqual(new Set(["within 250 ms"]));
});

test("a set that has lost its time without meeting a holder does blame a backlog", async () => {
  const provider = faulty({ tryAcquire: (send, _, { key }) => sleep(key === "a" ? 9_900 : 300).then(send) });
  const locks = await createLocks({ ...provider, maxInFlightFor: () => 4 }, { on: { warning() {} } });
  const set = failure(locks.acquireAll(["a", "b"], { waitTimeout }));
  await sleep(9_850);
  const crowd = Array.from({ length: 20 }, (_, index) => locks.withLock(`other ${index}`, () => {}));
  expect(await set).toMatchObject({ code: "LOCK_BACKEND", key: "b", message: expect.stringContaining("backlog") });
  await Promise.all(crowd);
});

test("withAnyStripe does not blame the backend for a reply that is a little late after a long wait", async () => {
  const inner = memoryProvider();
  let isSilent = false;
  const locks = await createLocks(faulty({ tryAcquire: (send) => (isSilent ? never() : send()) }, inner));
  const stripes = striped(locks, "s", 2);
  const held = await (await createLocks(inner)).acquireAll([stripes.keyOf(0), stripes.keyOf(1)]);
  setTimeout(() => void held.locks[0]!.release(), waitTimeout - 400);
  const call = stripes.withAnyStripe({ waitTimeout }, () => ((isSilent = true), nextStripe));
  expect(await failure(call)).toMatchObject({ code: "LOCK_TIMEOUT", waitTimeout });
  expect(isSilent).toBe(true);
});

describe("an error at the gate names the semaphore", () => {
  test("if the backend is silent", async () => {
    const { locks } = await openWithSilentKey(gate);
    const error = await failure(takePermits(locks));
    expect(error).toMatchObject({ name: "LockBackendError", code: "LOCK_BACKEND", key: "b", retryable: true });
    expect(error.message).toMatch(/^Cannot acquire "b"/);
    expect(error.stack).not.toContain(gate);
  });

  test("if the locks close", async () => {
    const provider = memoryProvider();
    const [locks, rival] = [await createLocks(provider), await createLocks(provider)];
    await acquirePermits(rival, "b", { permits: 2, limit: 2 });
    void failure(takePermits(rival));
    await sleep(10);
    const waiting = failure(takePermits(locks));
    await sleep(10);
    await Promise.all([locks.close(), rival.close()]);
    expect(await waiting).toMatchObject({ code: "LOCK_CLOSED", key: "b" });
    expect((await waiting).message).not.toContain(gate);
  });
});

test("the hint about a pause says how late the timeout was noticed", async () => {
  const { locks } = await openWithSilentKey("b");
  const waiting = failure(withLocks(locks, ["a", "b"], { waitTimeout: 100 }, () => {}));
  await sleep(10);
  stall(2_090);
  expect((await waiting).message).toContain("The timeout was noticed 2000 ms late because this process was paused");
});
