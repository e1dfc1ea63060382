import { newClaimId } from "../contract/claim-id.js";
import type { Claim } from "../contract/claim.js";
import type { FencingToken } from "../contract/fencing-token.js";
import type { HolderStatus, LockStatus } from "../contract/lock-status.js";
import type { LockProvider } from "../contract/provider.js";
import { monotonicNow } from "../time/clock.js";
import { settledWithin } from "../time/delay.js";

/** ms that a receipt outlives an operator that died. */
const ttl = 30_000;
const operatorLabel = "forceRelease";

/**
 * The proof that a holder has heard of a forced release. That its hold is gone proves nothing: a failover, a killed connection and another forced
 * release look the same. So the operator holds a lock that is named after the hold, and the holder revokes that lock when its signal has aborted. No
 * method rejects: a receipt that fails is not signed.
 */
export class Receipt {
  isSigned = false;
  readonly #backendTimeout: number;
  #claim: Claim | undefined;

  constructor(backendTimeout: number) {
    this.#backendTimeout = backendTimeout;
  }

  /** Takes the lock. `token`: that of the hold, as `inspect` shows it. */
  open(provider: LockProvider, key: string, token: FencingToken): Promise<void> {
    return this.#attempt(async () => {
      const terms = { id: newClaimId(), owner: operatorLabel, ttl, mode: "exclusive", limit: 1, join: false } as const;
      this.#claim = provider.claim({ key: receiptKey(key, token), ...terms });
      await this.#claim.tryAcquire(monotonicNow() + this.#backendTimeout);
    });
  }

  /** Renews the lock, and so learns whether it is signed. */
  check(): Promise<void> {
    return this.#attempt(async () => {
      if (!this.isSigned) await this.#claim?.renew?.(ttl);
      this.isSigned ||= this.#claim?.revoked === true;
    });
  }

  close(): Promise<void> {
    return this.#attempt(async () => this.#claim?.release());
  }

  #attempt(call: () => Promise<void>): Promise<void> {
    return settledWithin(this.#backendTimeout, [call()]);
  }
}

/** Signs the receipt for a hold of this process. The hold has to be at the backend still. */
export async function signReceipt(
  provider: LockProvider,
  { key, owner, fencingToken }: { readonly key: string; readonly owner: string; readonly fencingToken: FencingToken },
): Promise<void> {
  const holdersOf = async (name: string): Promise<readonly HolderStatus[]> =>
    (await provider.inspect?.(name, { holdersOnly: true, keepTokens: true }))?.holders ?? [];
  const sign = async (token: FencingToken): Promise<boolean> => {
    const name = receiptKey(key, token);
    const [operator] = await holdersOf(name);
    if (operator !== undefined) await provider.revoke?.(name, operator.fencingToken);
    return operator !== undefined;
  };
  if (await sign(fencingToken)) return;
  // The operator may know the hold by a larger token.
  const [shown, ...others] = (await holdersOf(key)).filter((holder) => holder.owner === owner);
  if (shown?.tokenMayDiffer && others.length === 0) await sign(shown.fencingToken);
}

/** Returns true for the lock of a receipt. No list may show it: whoever released it by force would sign it. */
export function isReceipt({ key, keyIsCut, holders }: LockStatus): boolean {
  return holders.some(({ owner }) => owner === operatorLabel) && (keyIsCut === true || /#forced:\d+$/.test(key));
}

/** It begins with the key, so that prefixes, and patterns that end in a star, treat both alike. */
function receiptKey(key: string, token: FencingToken): string {
  return `${key}#forced:${token}`;
}
