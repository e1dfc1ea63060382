import { createLocks, isLockError } from "@dlock/core";
import { expect, test } from "vitest";
import { findUnlistedHolds } from "../../../cli/src/commands/unlisted-hold.js";
import { markRaisedTokens } from "../../src/lock/strategy/raised-tokens.js";

test("SQL and the command line allow for exactly as many local hand-offs as core accepts", async () => {
  await using locks = await createLocks("memory:");
  const accepts = (local: number) =>
    locks
      .withLock("k", { handoff: { local } }, () => true)
      .catch((error: unknown) => (isLockError(error, "LOCK_CONFIG") ? false : Promise.reject(error)));
  let max = 0;
  while (max < 10_000 && (await accepts(max + 1))) max += 1;
  const { fencingToken } = await locks.acquire("k");
  const status = await locks.inspect("k");

  const isRaisedBy = (count: number) =>
    markRaisedTokens(status, { knownTokens: [fencingToken - BigInt(count)] }).holders[0]?.tokenMayDiffer === true;
  expect([isRaisedBy(max), isRaisedBy(max + 1)]).toEqual([true, false]);

  const candidatesAfter = async (count: number) =>
    (await findUnlistedHolds(locks, "k", { token: fencingToken + BigInt(count), mayWrite: false })).candidates.length;
  expect([await candidatesAfter(max), await candidatesAfter(max + 1)]).toEqual([1, 0]);
});
