import type { LockRequest } from "../../../api/lock-request.js";
import { readVariable } from "../../../contract/environment.js";
import type { HolderStatus } from "../../../contract/lock-status.js";
import type { LockProvider } from "../../../contract/provider.js";
import { LockReentryError } from "../../../errors/errors.js";
import { noReplyError, withDeadline } from "../../../time/with-deadline.js";
import type { Waiter } from "../waiter.js";

/** The lock that `dlock run` or `dlock once` holds for this process, if one of them has started it. */
export class ParentLock {
  readonly #provider: LockProvider;
  readonly #key = readVariable("DLOCK_KEY");
  readonly #token = readVariable("DLOCK_FENCING_TOKEN") ?? "";
  /** `inspect` does not tell a permit from a plain lock. */
  readonly #mayBePermit = readVariable("DLOCK_LIMIT") !== "1";

  constructor(provider: LockProvider) {
    this.#provider = provider;
  }

  /** True if that lock could keep the call waiting, or make its job skip the tick. */
  mayBlock({ key, detached, waitTimeout, internal }: LockRequest): boolean {
    if (key !== this.#key || detached || internal.hasAlternatives || !/^\d+$/.test(this.#token)) return false;
    return waitTimeout > 0 || internal.onJobLock !== undefined;
  }

  /** Fails the call if the parent still has its lock, and keeps the call out. A failed lookup proves nothing. */
  async check(waiter: Waiter): Promise<void> {
    const { key, mode, limit, backendTimeout } = waiter.request;
    const parent = await withDeadline(
      () => this.#find(key, BigInt(this.#token)),
      waiter.since + backendTimeout,
      () => noReplyError(key, waiter.since),
      { background: true },
    ).catch(() => undefined);
    if (parent === undefined) return;
    const mayShare = parent.mode === "shared" ? mode === "shared" : limit > 1 && this.#mayBePermit;
    if (mayShare) return;
    const message = `"${key}" is held by the dlock command that started this process. Take the lock in only one of the two places. If that command does not wait for this process, unset DLOCK_KEY.`;
    waiter.fail(new LockReentryError(key, { message }));
  }

  async #find(key: string, token: bigint): Promise<HolderStatus | undefined> {
    const isParent = ({ fencingToken }: HolderStatus): boolean => fencingToken === token;
    const holders = (await this.#provider.inspect?.(key, { holdersOnly: true }))?.holders ?? [];
    if (!holders.some(({ tokenMayDiffer }) => tokenMayDiffer)) return holders.find(isParent);
    // A quorum lists the holder's own token only if it is asked for it. Other backends may write when they are asked.
    return (await this.#provider.inspect?.(key, { holdersOnly: true, knownTokens: [token] }))?.holders.find(isParent);
  }
}
