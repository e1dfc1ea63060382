import type { HolderStatus, Locks } from "@dlock/core";
import { defaultBackendTimeout, type KeyTarget, monotonicNow, resolveKey, withDeadline } from "@dlock/core/adapter";

/** The limit of `handoff.local`. A backend lists the first or the last token of a series of hand-offs. */
const maxHandoffs = 100n;

/**
 * Resolves with true if the lock may have a hold that `locks.inspect` does not show, or does not show with `token`.
 * Unlike a forced release, this only reads.
 */
export async function mayHaveUnlistedHold(locks: Locks, key: string, token: bigint | undefined): Promise<boolean> {
  const target = resolveKey(locks, key);
  if (target === undefined) return true;
  // With `for-update` and `advisory`, a reader gets its token before it is listed.
  if (token !== undefined && target.provider.guarantees.alive === "connection") return true;

  const holders = await readPossibleHolders(target);
  return holders?.some((holder) => token === undefined || mayHaveToken(holder, token)) ?? true;
}

/** Resolves with `undefined` if the request fails, which only leaves the result uncertain. */
async function readPossibleHolders({ provider, key }: KeyTarget): Promise<readonly HolderStatus[] | undefined> {
  // With both options, a quorum includes the holds whose majority may depend on a silent member.
  const read = async () => (await provider.inspect?.(key, { holdersOnly: true, keepTokens: true }))?.holders;
  const deadline = monotonicNow() + defaultBackendTimeout;
  const timeoutError = (): Error => new Error("the backend did not answer");
  return withDeadline(read, deadline, timeoutError, { background: false }).catch(() => undefined);
}

function mayHaveToken({ fencingToken, tokenMayDiffer }: HolderStatus, token: bigint): boolean {
  return tokenMayDiffer === true || (token >= fencingToken - maxHandoffs && token <= fencingToken + maxHandoffs);
}
