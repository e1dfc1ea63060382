import type { LockRequest } from "../../../api/lock-request.js";
import { LockLostError, LockReentryError } from "../../../errors/errors.js";
import type { HoldContext } from "../../holds/hold-context.js";
import type { LockHandle } from "../../holds/lock-handle.js";
import { enclosingHolds, enclosingSection, type Section } from "./section.js";

/** Decides what a call may do about the locks of the tasks around it. Call its methods in the caller's async context. */
export class ReentryRules {
  readonly #holds: HoldContext;
  readonly #checkOpenFor: (request: LockRequest) => void;

  /** `checkOpenFor` throws if the locks are closed, which explains a loss better than the loss itself. */
  constructor(holds: HoldContext, checkOpenFor: (request: LockRequest) => void) {
    this.#holds = holds;
    this.#checkOpenFor = checkOpenFor;
  }

  /**
   * Prepares a call that waits for other locks before it asks for this one. Throws the error that `acquire` would throw
   * if an enclosing section has the key and cannot be re-entered. Otherwise returns the lock that it would re-enter.
   */
  prepare(request: LockRequest): LockHandle | undefined {
    if (request.detached) return undefined;
    void this.releaseLostHolds(request);
    const section = this.sectionToReenter(request);
    section?.allowsReentry(request);
    return section?.lock;
  }

  /**
   * If the caller's task has lost this key and asks for it again, releases the lost hold now. That hold may be kept
   * until the task stops (see `Hold.lost`), so the task would otherwise wait for itself.
   */
  releaseLostHolds({ key, reentrant, detached }: LockRequest): Promise<unknown> | undefined {
    if (reentrant || detached || enclosingSection(this.#holds, key, true) === undefined) return undefined;
    // A task can have several holds of one key, such as a semaphore's.
    const holds = enclosingHolds(this.#holds, true).filter((hold) => hold.key === key);
    const releases = holds.flatMap((hold) => hold.releaseIfUncertain() ?? []);
    return releases.length === 0 ? undefined : Promise.all(releases);
  }

  /** True if the caller runs inside a section that holds the key. */
  isInsideSection(key: string): boolean {
    return enclosingSection(this.#holds, key) !== undefined;
  }

  /** Returns the keys of the sections that the caller runs inside, including those that have lost their locks. */
  enclosingKeys(): readonly string[] {
    return enclosingHolds(this.#holds, true).map(({ key }) => key);
  }

  /** Throws if the call is reentrant and its section is lost. A new lock would let stale work pass a fence. */
  sectionToReenter(request: LockRequest): Section | undefined {
    const { key, reentrant, isTryCall, internal } = request;
    // A tick may skip the manual run of its job, which ends. The term of a leader does not.
    if (internal.onJobLock !== undefined && enclosingSection(this.#holds, key)?.hold.request.internal.isLongLived) {
      const message = `"${key}" is held by the leader whose task made this call, so the job would never run. Give the job another name than the leader.`;
      throw new LockReentryError(key, { message });
    }
    // A non-reentrant `tryAcquire` or `tryWithLock` cannot deadlock, so it treats the enclosing section's hold like any
    // other hold.
    const section = isTryCall && !reentrant ? undefined : enclosingSection(this.#holds, key, reentrant);
    const loss = section?.hold.keepAlive.checkLoss();
    if (loss === undefined || !reentrant) return section;
    this.#checkOpenFor(request);
    if (request.signal?.aborted) throw request.signal.reason;
    throw new LockLostError(key, "was lost before a nested call re-entered it", { cause: loss });
  }
}
