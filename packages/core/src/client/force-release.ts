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

/** ms. As long as the default ttl, within which every such hold ends by itself. */
const defaultGrace = 30_000;
/** ms between two looks at the holders, at most. */
const longestPause = 250;
/** ms. A holder signs before it releases, but some claims learn of a revocation in the background. */
const receiptWait = 2_000;

interface ForcedHold extends HolderStatus {
  readonly receipt: Receipt;
  /** Monotonic ms by which its lease has run out. */
  endsBy?: number;
}

/** Does what `Locks.forceRelease` says: revokes the holds, waits for their end, and evicts those that are left. */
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
    throw new LockConfigError("forceRelease", key, "a backend whose provider can end such a hold", key);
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
    return { ended: [], certain: !present.some((one) => one.tokenMayDiffer && one.fencingToken > fencingToken) };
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
      // Again each time: a grant that is confirmed and a downgrade write the hold anew.
      await ask(() => Promise.all(left.map(async (hold) => provider.revoke?.(key, hold.fencingToken))));
      for (const hold of left) coordinator.revokeOwn(key, hold.fencingToken);
      if (monotonicNow() >= end) break;
      await delay(Math.min(backoff(looks, longestPause), end - monotonicNow()), { background: false });
      const [seen] = await Promise.all([holders(), checkReceipts(holds)]);
      left = left.filter((hold) => isAmong(hold, seen));
    }

    const [kept] = left;
    if (kept === undefined) return { ended, certain: await allKnow(holds) };
    if (provider.evict) await ask(() => Promise.all(left.map(async (one) => provider.evict?.(key, one.fencingToken))));
    else if (any && provider.forceRelease) await ask(async () => provider.forceRelease?.(key));
    else throw keptError(key, kept, grace);
    return { ended, certain: false };
  } finally {
    await Promise.all(holds.map(({ receipt }) => receipt.close()));
  }
}

/** Returns true if the hold is still there, and notes when it runs out: it is revoked, so no renewal moves that time. */
function isAmong(hold: ForcedHold, holders: readonly HolderStatus[]): boolean {
  const seen = holders.find(({ fencingToken }) => fencingToken === hold.fencingToken);
  if (seen?.expiresIn !== undefined) hold.endsBy = monotonicNow() + seen.expiresIn;
  return seen !== undefined;
}

/** Resolves with true if the holders of holds that are gone know that: each has signed its receipt, or its own clock tells it. */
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

/** A hold that never expires belongs to no process. */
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
  const what = `"${owner}" has not given "${key}" up within ${grace} ms, and this backend cannot take a lock away`;
  return new LockBackendError(`${what}: wait longer, or end that process or its connection`, { key, retryable: true });
}
