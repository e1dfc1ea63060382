import { createLocks, LockBackendError, type LockProvider } from "@dlock/core";
import type { LeaseClaim } from "@dlock/core/adapter";
import { memoryProvider } from "@dlock/core/memory";
import { leader, type LeaderOptions } from "@dlock/core/recipes";
import { expect, onTestFinished, test } from "vitest";
import { sleep, until, useVirtualTime } from "../support.js";

useVirtualTime();

/** Elects a leader, and lets a rival wait for its lock. */
async function elect(options: LeaderOptions = {}) {
  const server = memoryProvider();
  const network = { isDown: false };
  const claim: LockProvider["claim"] = (request) => {
    const inner = server.claim(request) as LeaseClaim;
    const renew = inner.renew.bind(inner);
    const down = new LockBackendError("the network is down", { retryable: true });
    return Object.assign(inner, { renew: (ttl: number) => (network.isDown ? Promise.reject(down) : renew(ttl)) });
  };
  const [locks, rival] = [await createLocks({ ...server, claim }), await createLocks(server)];
  onTestFinished(() => Promise.all([locks.close(), rival.close()]).then(() => {}));
  const terms = leader(locks, "boss", options).terms();
  const { value: term } = await terms.next();
  const rivalEntersAt = rival.withLock("boss", { waitTimeout: Infinity }, () => performance.now());
  const abortedAt = new Promise<number>((resolve) =>
    term.signal.addEventListener("abort", () => resolve(performance.now())),
  );
  /** Ends the term by an outage that is over when the signal aborts. */
  const stepDown = async () => {
    network.isDown = true;
    await abortedAt;
    network.isDown = false;
  };
  const rivalWaits = async () => Math.round(((await rivalEntersAt) - (await abortedAt)) / 100) * 100;
  return { locks, rival, terms, term, abortedAt, stepDown, rivalWaits };
}

test.each([0, 2_000])("a rival waits for a body that takes %i ms to stop", async (stopMs) => {
  const { terms, stepDown, rivalWaits } = await elect();
  await stepDown();
  await sleep(stopMs);
  await terms.return?.();
  expect(await rivalWaits()).toBe(stopMs);
});

test.each(["resigns", "asks for its next term"])("a rival waits until the leader %s", async (how) => {
  const { terms, term, stepDown, rivalWaits } = await elect();
  await stepDown();
  await sleep(1_000);
  await (how === "resigns" ? term.resign() : terms.next());
  expect(await rivalWaits()).toBe(1_000);
});

test.each([
  [{}, 5_000],
  [{ lease: 60_000 }, 50_000],
])("with %o, a body that hangs gets %i ms", async (options, limitMs) => {
  const { stepDown, rivalWaits } = await elect(options);
  await stepDown();
  expect(await rivalWaits()).toBe(limitMs);
});

test.each([
  ["a body that stops", { ttl: 15_000 }, 2_000, 2_000],
  ["the leader's limit", { ttl: 15_000 }, 60_000, 5_000],
  ["half the ttl", { ttl: 40_000 }, 60_000, 20_000],
])("a forced release waits for %s", async (_, options, stopMs, expectedMs) => {
  const { rival, term, abortedAt, rivalWaits } = await elect(options);
  const forced = rival.forceRelease("boss", { any: true });
  void abortedAt.then(() => sleep(stopMs)).then(() => term.resign());
  expect(await rivalWaits()).toBe(expectedMs);
  expect(await forced).toMatchObject({ certain: true });
});

test("close without a grace keeps the lock of a leader that is stopping", async () => {
  const { locks, term, stepDown, rivalWaits } = await elect();
  await stepDown();
  void sleep(2_000).then(() => term.resign());
  await locks.close();
  expect(await rivalWaits()).toBe(2_000);
});

test("close with a grace waits for a leader that is stopping", async () => {
  const { locks, term, stepDown, rivalWaits } = await elect();
  await stepDown();
  let isClosed = false;
  void locks.close({ grace: 20_000 }).then(() => (isClosed = true));
  await sleep(2_000);
  await term.resign();
  await until(() => isClosed, 100);
  expect(await rivalWaits()).toBe(2_000);
});
