import type { HolderStatus, Locks } from "@dlock/core";
import { defaultBackendTimeout, type KeyTarget, monotonicNow, resolveKey, withDeadline } from "@dlock/core/adapter";

/** The limit of `handoff.local`. */
const maxHandoffs = 100n;

export interface UnlistedHolds {
  /** The holders that may match, with the tokens that the backend shows for them. */
  readonly candidates: readonly HolderStatus[];
  /** False if the backend may have a matching hold that it does not list. */
  readonly isComplete: boolean;
  /** True if a listed holder may have received the token from the other backend of a migration. */
  readonly mayBeMigrating?: boolean;
}

/**
 * Looks for the holds that `locks.inspect` did not show, or did not show with `token`. It ends none of them.
 * `mayWrite` lets the backend withdraw the token, as it does for a forced release.
 */
export async function findUnlistedHolds(
  locks: Locks,
  key: string,
  { token, mayWrite }: { readonly token: bigint | undefined; readonly mayWrite: boolean },
): Promise<UnlistedHolds> {
  const target = resolveKey(locks, key);
  if (target === undefined) return { candidates: [], isComplete: false };
  const { alive, exclusion } = target.provider.guarantees;
  // With `for-update` and `advisory`, a reader gets its token before it is listed, and only a write rules that out.
  const canCheckToken = mayWrite || alive !== "connection";
  const holders = await readHolders(target, token !== undefined && canCheckToken ? [token] : []);
  if (holders === undefined) return { candidates: [], isComplete: false };
  if (token === undefined) return { candidates: holders, isComplete: true };

  // The tokens of local hand-offs directly follow the listed one. Readers that joined later have larger tokens.
  const olderCount = holders.filter(({ fencingToken }) => fencingToken < token).length;
  const candidates = holders.filter(({ fencingToken, tokenMayDiffer = false }) => {
    const mayBeHandoff = olderCount === 1 && fencingToken < token && token <= fencingToken + maxHandoffs;
    // SQLite does not mark a token that hand-offs may have raised by one.
    const mayBeRaised = exclusion === "host" && fencingToken === token + 1n;
    return fencingToken === token || tokenMayDiffer || mayBeHandoff || mayBeRaised;
  });
  // An older holder is not a candidate, because it is more often an unrelated reader, which the user should not end.
  return { candidates, isComplete: canCheckToken, mayBeMigrating: olderCount > 0 };
}

/** Resolves with `undefined` if the request fails, which only leaves the result uncertain. */
function readHolders(
  { provider, key }: KeyTarget,
  knownTokens: readonly bigint[],
): Promise<readonly HolderStatus[] | undefined> {
  // With these options, a quorum includes the holds whose majority may depend on a silent member.
  const options = { holdersOnly: true, keepTokens: true, knownTokens };
  const read = async () => (await provider.inspect?.(key, options))?.holders;
  const deadline = monotonicNow() + defaultBackendTimeout;
  const timeoutError = (): Error => new Error("the backend did not answer");
  return withDeadline(read, deadline, timeoutError, { background: false }).catch(() => undefined);
}
