import { createLocks } from "@dlock/core";
import { quorum } from "@dlock/core/combinators";
import { expect, test } from "vitest";
import { sessionProvider, sleep, useVirtualTime } from "../support.js";
import { claimOf, deadlineIn, holdersOf, member } from "./member.js";

useVirtualTime();

/** Acquires a lock while a rival has member `c` for `rivalMs`. Member `a` issues the largest tokens. */
async function winRace(rivalMs: number, hasSession = false) {
  const [a, c] = [member("a", { now: () => Date.now() + 60_000 }), member("c")];
  await claimOf(c.inner, { ttl: rivalMs }).tryAcquire(deadlineIn());
  const locks = await createLocks(quorum([a, hasSession ? sessionProvider() : member("b"), c]));
  return { a, c, lock: await locks.acquire("k") };
}

test.each([
  [20, false],
  [600, false],
  [20, true],
])("a hold gains the member that a rival had for %i ms (sessions: %s)", async (rivalMs, hasSession) => {
  const { a, c, lock } = await winRace(rivalMs, hasSession);
  await sleep(1_000);
  a.state = "down";
  await sleep(40_000);
  expect(lock.signal.aborted).toBe(false);
  await lock.release();
  expect(await claimOf(c).tryAcquire(deadlineIn())).toBeGreaterThan(lock.fencingToken);
});

test.each([
  [10, 1],
  [8_000, 6],
])("a hold of %i ms asks a member that stays taken %i times", async (holdMs, times) => {
  const { c, lock } = await winRace(60_000);
  await sleep(holdMs);
  await lock.release();
  await sleep(5_000);
  expect(c.log.filter((call) => call === "c.tryAcquire")).toHaveLength(times);
});

test("a hold that was ended by force does not regain a majority", async () => {
  const { a, c } = await winRace(20);
  await a.forceRelease!("k");
  await sleep(2_000);
  expect(await holdersOf(c)).toEqual([]);
});
