import type { LockRequest } from "../../api/lock-request.js";
import { KeepAlive } from "../../engine/renewal/keep-alive.js";
import type { TrackedClaim } from "../../engine/claims/tracked-claim.js";
import { jobGateKeyOf } from "../../contract/mark-key.js";
import { asLockError, isRetryable } from "../../errors/classify.js";
import { LockBackendError } from "../../errors/errors.js";
import type { HoldRegistry } from "../../engine/holds/hold-registry.js";

/** The helper lock behind `TryPlan.gateUntil`. It is not a hold of the application, so it emits no lock events. */
export class JobGate {
  readonly #holds: HoldRegistry;
  readonly #request: LockRequest;
  #claim: TrackedClaim | undefined;
  #keepAlive: KeepAlive | undefined;

  constructor(holds: HoldRegistry, request: LockRequest) {
    this.#holds = holds;
    this.#request = request;
  }

  /** Resolves with false if another call has the gate. Rejects only with retryable errors. */
  async tryEnter(deadline: number): Promise<boolean> {
    // A backend with a limited pool has no marks, so no run is replaced there, and the gate would only take a connection.
    if (this.#holds.provider.capacityFor?.(this.#request.key) !== undefined) return true;
    const request = { ...this.#request, key: jobGateKeyOf(this.#request.key), maxHold: Number.POSITIVE_INFINITY };
    this.leave();
    try {
      const claim = this.#holds.claims.open(request, { join: false });
      this.#claim = claim;
      const grant = await claim.tryAcquire(deadline);
      // The call may have left while the request was in flight.
      if (grant === undefined || this.#claim !== claim) return false;
      this.#keepAlive = new KeepAlive(claim.claim, grant, request);
      return true;
    } catch (error) {
      // Permissions may cover only the job's own key. Any other permanent failure recurs in the attempt for that key.
      if (!isRetryable(error)) return true;
      // The caller knows only the job's key, for which nothing has been sent yet.
      const { key } = this.#request;
      const { message, cause } = asLockError(error, key);
      throw new LockBackendError(message, { key, cause, retryable: true, noEffect: true });
    }
  }

  /** Releases the gate in the background. Idempotent. */
  leave(): void {
    this.#keepAlive?.giveUp();
    if (this.#claim !== undefined) this.#holds.releases.abandon(this.#claim, this.#request.backendTimeout);
    this.#claim = undefined;
  }
}
