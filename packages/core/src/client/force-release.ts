import type { ForceReleaseOptions, ForceReleaseResult } from "../api/force-release.js";
import { withJson } from "../api/with-json.js";
import { checkDuration, checkFields } from "../contract/check.js";
import type { HolderStatus } from "../contract/lock-status.js";
import { LockBackendError, LockConfigError } from "../errors/errors.js";
import { Receipt } from "../holds/receipt.js";
import { backoff } from "../time/backoff.js";
import { monotonicNow } from "../time/clock.js";
import { delay } from "../time/delay.js";
import type { LockCoordinator } from "../waiting/lock-coordinator.js";
import { askBackend } from "./ask-backend.js";

/** Matches the default ttl, within which a revoked hold with that ttl expires anyway. */
const defaultGrace = 30_000;
const longestPause = 250;
/** A holder signs its receipt before it releases, but some claims only learn of a revocation in the background. */
const receiptWait = 2_000;

interface ForcedHold extends HolderStatus {
  readonly receipt: Receipt;
  /** The monotonic time by which its lease has expired. */
  endsBy?: number;
}

/** Implements `Locks.forceRelease`: revokes the matching holds, waits for them to end, and evicts any that remain. */
export async function forceRelease(
  coordinator: LockCoordinator,
  key: string,
  options: ForceReleaseOptions,
  backendTimeout: number,
): Promise<ForceReleaseResult> {
  const { provider } = coordinator;
  const { fencingToken, any, grace } = checkOptions(options, key);
  const canEnd = provider.revoke ?? provider.evict ?? (any && provider.forceRelease);
  if (!provider.inspect || !canEnd) {
    const message = `Cannot force-release "${key}": this backend does not support ending that hold. Stop the holder's process instead.`;
    const accepted = "a backend that supports forced release";
    throw new LockConfigError("forceRelease", key, accepted, key, undefined, message);
  }
  const ask = <Answer>(call: () => Promise<Answer>): Promise<Answer> => {
    coordinator.checkOpen(key);
    return askBackend(call, backendTimeout, key);
  };
  const holders = (): Promise<readonly HolderStatus[]> =>
    ask(async () => (await provider.inspect?.(key, { holdersOnly: true, keepTokens: true }))?.holders ?? []);

  const present = await holders();
  const found = present.filter((holder) => any ?? holder.fencingToken === fencingToken);
  if (found.length === 0 && fencingToken !== undefined) {
    const mayStillBeHeld = present.some((holder) => holder.tokenMayDiffer && holder.fencingToken > fencingToken);
    return { ended: [], certain: !mayStillBeHeld };
  }
  const ended = found.map(withJson);
  const holds = found.map((holder): ForcedHold => ({ ...holder, receipt: new Receipt(backendTimeout) }));
  let left = holds;
  try {
    if (provider.revoke && grace > 0) {
      await Promise.all(holds.map((hold) => hold.receipt.open(provider, key, hold.fencingToken)));
    }
    const end = monotonicNow() + grace;
    for (let looks = 0; provider.revoke && left.some(canHear); looks++) {
      // Revoke again on every poll, because confirming a grant or downgrading rewrites the hold at the backend.
      await ask(() => Promise.all(left.map(async (hold) => provider.revoke?.(key, hold.fencingToken))));
      for (const hold of left) coordinator.revokeOwn(key, hold.fencingToken);
      if (monotonicNow() >= end) break;
      await delay(Math.min(backoff(looks, longestPause), end - monotonicNow()), { background: false });
      const [seen] = await Promise.all([holders(), checkReceipts(holds)]);
      left = left.filter((hold) => isAmong(hold, seen));
    }

    const [kept] = left;
    if (kept === undefined) return { ended, certain: await allKnow(holds) };
    if (provider.evict) {
      await ask(() => Promise.all(left.map(async (hold) => provider.evict?.(key, hold.fencingToken))));
    } else if (any && provider.forceRelease) {
      await ask(async () => provider.forceRelease?.(key));
    } else {
      throw keptError(key, kept, grace);
    }
    return { ended, certain: false };
  } finally {
    await Promise.all(holds.map(({ receipt }) => receipt.close()));
  }
}

/**
 * Returns true if the hold still exists, and records when it expires. It is revoked, so no renewal can postpone that.
 */
function isAmong(hold: ForcedHold, holders: readonly HolderStatus[]): boolean {
  const seen = holders.find(({ fencingToken }) => fencingToken === hold.fencingToken);
  if (seen?.expiresIn !== undefined) hold.endsBy = monotonicNow() + seen.expiresIn;
  return seen !== undefined;
}

/**
 * Waits briefly, and resolves with true if every former holder knows that it has lost the lock. A holder knows if it
 * has signed its receipt, or if its lease has expired, which it sees on its own clock.
 */
async function allKnow(holds: readonly ForcedHold[]): Promise<boolean> {
  const knows = ({ receipt, endsBy = Number.POSITIVE_INFINITY }: ForcedHold): boolean =>
    receipt.isSigned || endsBy <= monotonicNow();
  const end = monotonicNow() + receiptWait;
  for (let looks = 0; !holds.every(knows) && monotonicNow() < end; looks++) {
    await delay(backoff(looks, longestPause), { background: false });
    await checkReceipts(holds);
  }
  return holds.every(knows);
}

async function checkReceipts(holds: readonly ForcedHold[]): Promise<void> {
  await Promise.all(holds.map(({ receipt }) => receipt.check()));
}

/** A hold that never expires does not belong to a process, so there is no holder to notify. */
function canHear({ expiresIn }: HolderStatus): boolean {
  return expiresIn !== Number.POSITIVE_INFINITY;
}

function checkOptions(options: ForceReleaseOptions, key: string): ForceReleaseOptions & { readonly grace: number } {
  const accepted = "{ fencingToken } with the bigint that inspect shows, or { any: true }";
  if (options === undefined) throw new LockConfigError("options", options, accepted, key);
  checkFields("options", options, ["fencingToken", "any", "grace"]);
  const { fencingToken, any, grace = defaultGrace } = options;
  const isOne = any === undefined ? typeof fencingToken === "bigint" : any === true && fencingToken === undefined;
  if (!isOne) throw new LockConfigError("options", options, accepted, key);
  return { ...options, grace: checkDuration("grace", grace, 0, key) };
}

function keptError(key: string, { owner }: HolderStatus, grace: number): LockBackendError {
  const message = `"${owner}" did not release "${key}" within ${grace} ms, and this backend cannot evict a holder. Use a longer grace, or end the holder's process or connection.`;
  return new LockBackendError(message, { key, retryable: true });
}
