import type { ForceReleaseOptions, ForceReleaseResult } from "../api/force-release.js";
import { withJson } from "../api/with-json.js";
import { checkDuration, checkFields } from "../contract/check.js";
import type { HolderStatus } from "../contract/lock-status.js";
import { LockConfigError } from "../errors/config-error.js";
import { LockBackendError } from "../errors/errors.js";
import { Receipt } from "../engine/holds/receipt.js";
import { backoff, delay } from "../time/delay.js";
import { monotonicNow } from "../time/clock.js";
import type { LockCoordinator } from "../engine/lock-coordinator.js";
import { callBackend } from "./call-backend.js";

/** Matches the default ttl, within which a revoked hold with that ttl expires anyway. */
const defaultGraceMs = 30_000;
const maxPollDelayMs = 250;
/** A holder signs its receipt before it releases, but some claims only learn of a revocation in the background. */
const receiptTimeoutMs = 2_000;

interface ForcedHold extends HolderStatus {
  readonly receipt: Receipt;
  /** The monotonic time by which its lease has expired. */
  expiresAt?: number;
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
    throw new LockConfigError({ field: "forceRelease", value: key, accepted, key, message });
  }
  const send = <Reply>(call: () => Promise<Reply>): Promise<Reply> => {
    coordinator.closing.checkOpen(key, "forceRelease");
    return callBackend(call, backendTimeout, key);
  };
  const knownTokens = fencingToken === undefined ? [] : [fencingToken];
  const inspectOptions = { holdersOnly: true, keepTokens: true, knownTokens };
  const readHolders = (): Promise<readonly HolderStatus[]> =>
    send(async () => (await provider.inspect?.(key, inspectOptions))?.holders ?? []);
  const evict = (holders: readonly HolderStatus[]): Promise<unknown> =>
    send(() => Promise.all(holders.map(async (holder) => provider.evict?.(key, holder.fencingToken))));

  const currentHolders = await readHolders();
  const targets = currentHolders.filter((holder) => any ?? holder.fencingToken === fencingToken);
  if (targets.length === 0 && fencingToken !== undefined) {
    return { ended: [], certain: !mayHaveToken(currentHolders, fencingToken) };
  }
  for (const target of targets) knownTokens.push(target.fencingToken);
  const ended = targets.map(withJson);
  const holds = targets.map((holder): ForcedHold => ({ ...holder, receipt: new Receipt(backendTimeout) }));
  let remaining = holds;
  try {
    if (provider.revoke && grace > 0) {
      await Promise.all(holds.map((hold) => hold.receipt.open(provider, key, hold.fencingToken)));
    }
    const deadline = monotonicNow() + grace;
    for (let polls = 0; provider.revoke && remaining.some(canBeNotified); polls++) {
      // Revoke again on every poll, because confirming a grant or downgrading rewrites the hold at the backend.
      await send(() => Promise.all(remaining.map(async (hold) => provider.revoke?.(key, hold.fencingToken))));
      for (const hold of remaining) coordinator.revokeLocalHold(key, hold.fencingToken);
      if (monotonicNow() >= deadline) break;
      await delay(Math.min(backoff(polls, maxPollDelayMs), deadline - monotonicNow()), { background: false });
      const [current] = await Promise.all([readHolders(), checkReceipts(holds)]);
      remaining = remaining.filter((hold) => refreshHold(hold, current));
    }

    const [survivor] = remaining;
    if (survivor === undefined) {
      const areAware = await allHoldersAware(holds);
      // When a member of a quorum fails or returns, a hold can reappear under another token.
      const unproven = holds.filter(({ receipt }) => !receipt.isSigned);
      const mayBeTarget = (holder: HolderStatus): boolean =>
        holder.tokenMayDiffer === true && unproven.some(({ owner }) => owner === holder.owner);
      // A quorum shows two holds of one owner as one if they are on different majorities. The older appears only now.
      const hiding = any ? targets : [];
      if (!areAware || unproven.length + hiding.length === 0) return { ended, certain: areAware };
      const later = await readHolders().catch(() => undefined);
      const mayRemain = later?.some((holder) => mayBeTarget(holder) || wasHiddenBy(hiding, holder)) ?? true;
      return { ended, certain: !mayRemain };
    }
    if (provider.evict) {
      await evict(remaining);
      // On a member of a quorum, the tokens of several holds of one owner can all select the newest of them.
      for (let rounds = 1; any && rounds < holds.length; rounds++) {
        const missed = (await readHolders()).filter((holder) => wasHiddenBy(targets, holder));
        if (missed.length === 0) break;
        await evict(missed);
      }
    } else if (any && provider.forceRelease) {
      await send(async () => provider.forceRelease?.(key));
    } else {
      throw cannotEvictError(key, survivor, grace);
    }
    return { ended, certain: false };
  } finally {
    await Promise.all(holds.map(({ receipt }) => receipt.close()));
  }
}

/**
 * True if a holder may have this token, although none is listed with it. A holder has a larger token than the listed
 * one after a local hand-off, or if the other backend of a migration issued it, which the caller may not know of.
 */
function mayHaveToken(holders: readonly HolderStatus[], token: bigint): boolean {
  return holders.some(({ fencingToken, tokenMayDiffer }) => tokenMayDiffer === true || fencingToken < token);
}

function wasHiddenBy(targets: readonly HolderStatus[], { owner, fencingToken }: HolderStatus): boolean {
  return targets.some((target) => target.owner === owner && target.fencingToken >= fencingToken);
}

/**
 * Returns true if the hold still exists, and records when it expires. It is revoked, so no renewal can postpone that.
 */
function refreshHold(hold: ForcedHold, holders: readonly HolderStatus[]): boolean {
  const current = holders.find(({ fencingToken }) => fencingToken === hold.fencingToken);
  if (current?.expiresIn !== undefined) hold.expiresAt = monotonicNow() + current.expiresIn;
  return current !== undefined;
}

/**
 * Waits briefly, and resolves with true if every former holder knows that it has lost the lock. A holder knows if it
 * has signed its receipt, or if its lease has expired, which it sees on its own clock.
 */
async function allHoldersAware(holds: readonly ForcedHold[]): Promise<boolean> {
  const isAware = ({ receipt, expiresAt = Number.POSITIVE_INFINITY }: ForcedHold): boolean =>
    receipt.isSigned || expiresAt <= monotonicNow();
  const deadline = monotonicNow() + receiptTimeoutMs;
  for (let polls = 0; !holds.every(isAware) && monotonicNow() < deadline; polls++) {
    await delay(backoff(polls, maxPollDelayMs), { background: false });
    await checkReceipts(holds);
  }
  return holds.every(isAware);
}

async function checkReceipts(holds: readonly ForcedHold[]): Promise<void> {
  await Promise.all(holds.map(({ receipt }) => receipt.check()));
}

/** A hold that never expires does not belong to a process, so there is no holder to notify. */
function canBeNotified({ expiresIn }: HolderStatus): boolean {
  return expiresIn !== Number.POSITIVE_INFINITY;
}

function checkOptions(options: ForceReleaseOptions, key: string): ForceReleaseOptions & { readonly grace: number } {
  const accepted = "{ fencingToken } with the bigint that inspect shows, or { any: true }";
  if (options === undefined) throw new LockConfigError("options", options, accepted, key);
  checkFields("options", options, ["fencingToken", "any", "grace"]);
  const { fencingToken, any, grace = defaultGraceMs } = options;
  const hasOneSelector =
    any === undefined ? typeof fencingToken === "bigint" : any === true && fencingToken === undefined;
  if (!hasOneSelector) throw new LockConfigError("options", options, accepted, key);
  return { ...options, grace: checkDuration("grace", grace, 0, key) };
}

function cannotEvictError(key: string, { owner }: HolderStatus, grace: number): LockBackendError {
  const message = `"${owner}" did not release "${key}" within ${grace} ms, and this backend cannot evict a holder. Use a longer grace, or end the holder's process or connection.`;
  return new LockBackendError(message, { key, retryable: true });
}
