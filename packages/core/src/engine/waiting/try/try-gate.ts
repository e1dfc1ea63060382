import type { LockRequest } from "../../../api/lock-request.js";
import { HelperLock } from "../../holds/helper-lock.js";
import { jobGateKeyOf } from "../../../contract/mark-key.js";
import { asLockError, isRetryable } from "../../../errors/classify.js";
import { LockBackendError } from "../../../errors/errors.js";
import type { HoldRegistry } from "../../holds/hold-registry.js";

/** The helper lock behind `TryPlan.gateUntil`. It is not a hold of the application, so it emits no lock events. */
export class TryGate {
  readonly #holds: HoldRegistry;
  readonly #request: LockRequest;
  #lock: HelperLock | undefined;

  constructor(holds: HoldRegistry, request: LockRequest) {
    this.#holds = holds;
    this.#request = request;
  }

  /** Resolves with false if another call has the gate. Rejects only with retryable errors. */
  async tryEnter(deadline: number): Promise<boolean> {
    const { key, owner, ttl, backendTimeout } = this.#request;
    // A backend with a limited pool has no marks, so no run is replaced there, and the gate would only take a connection.
    if (this.#holds.provider.capacityFor?.(key) !== undefined) return true;
    this.leave();
    try {
      const lock = new HelperLock(this.#holds, { key: jobGateKeyOf(key), owner, ttl, backendTimeout });
      this.#lock = lock;
      // The call may have left while the request was in flight.
      const hasEntered = (await lock.tryAcquire(deadline)) && this.#lock === lock;
      if (hasEntered) lock.keepAlive();
      return hasEntered;
    } catch (error) {
      // Permissions may cover only the job's own key. Any other permanent failure recurs in the attempt for that key.
      if (!isRetryable(error)) return true;
      // The caller knows only the job's key, for which nothing has been sent yet.
      const { message, cause } = asLockError(error, key);
      throw new LockBackendError(message, { key, cause, retryable: true, noEffect: true });
    }
  }

  /** Releases the gate in the background. Idempotent. */
  leave(): void {
    void this.#lock?.release();
    this.#lock = undefined;
  }
}
