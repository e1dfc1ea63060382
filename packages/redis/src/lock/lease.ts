import { type ClaimRequest, type ClaimSteps, monotonicNow } from "@dlock/core/adapter";
import type { Deployment } from "./deployment.js";
import type { ClaimIdentity } from "./names/claim-name.js";

/** A lease may exceed its ttl by this much before that counts as a sign that the server's clock was set back. */
const clockToleranceMs = 250;
const maxConnectTimeoutMs = 10_000;
const maxRenewalTimeoutMs = 60_000;

/** Renews one claim's lease. */
export class Lease {
  readonly #deployment: Deployment;
  readonly #steps: ClaimSteps;
  readonly #firstTtl: number;
  #isRevoked = false;

  constructor(deployment: Deployment, { ttl }: ClaimRequest, steps: ClaimSteps) {
    this.#deployment = deployment;
    this.#steps = steps;
    this.#firstTtl = ttl;
  }

  get isRevoked(): boolean {
    return this.#isRevoked;
  }

  /**
   * Resets the lease to `ttl` ms. `isSoleHolder` tells that no other claim can hold the lock at the same time, which a
   * downgrade can change while the renewal waits. Rejects with the driver's error.
   */
  renew({ keys, claimName }: ClaimIdentity, ttl: number, isSoleHolder: () => boolean): Promise<boolean> {
    const { connections, renewals } = this.#deployment;
    return this.#steps.renew(ttl, {
      firstTtl: this.#firstTtl,
      // Half the ttl is a compromise. A slow network needs time, but a longer renewal may have to wait this long and
      // must still find the lease alive.
      timeoutMs: (mayShorten) => (mayShorten ? ttl / 2 : Math.min(ttl, maxRenewalTimeoutMs)),
      send: async (guards) => {
        if (this.#steps.released.aborted) return false;
        const connectDeadline = monotonicNow() + Math.min(Math.max(ttl / 3, 5), maxConnectTimeoutMs);
        await connections.ready(connectDeadline);
        this.#deployment.testPublishing(keys, claimName, ttl);
        const deadline = connections.serverTime(keys.slot, guards.deadline);
        const heldUntil = connections.serverTime(keys.slot, guards.heldUntil);
        const args = {
          claimName,
          ttl,
          mayShorten: guards.mayShorten,
          deadline,
          heldUntil,
          gapFrom: connections.serverTime(keys.slot, guards.gap.from),
          gapTo: connections.serverTime(keys.slot, guards.gap.to),
          isSoleHolder: isSoleHolder(),
        };
        const sentAt = monotonicNow();
        const { outcome, serverMicros, remainingMs } = await renewals.renew(keys, args, connectDeadline);
        if (outcome === "late") {
          connections.clockOf(keys.slot).learn(serverMicros, sentAt);
          return "skipped";
        }
        this.#isRevoked ||= outcome === "revoked";
        // Unless such a lease is shortened again, a crash of this holder would block others for too long.
        return remainingMs > ttl + clockToleranceMs ? "longer" : outcome === "held";
      },
    });
  }
}
