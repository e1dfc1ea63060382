import { type ClaimRequest, monotonicNow } from "@dlock/core/adapter";
import type { Deployment } from "./deployment.js";
import type { ClaimIdentity } from "./names/claim-name.js";
import { claimError } from "./script-error.js";
import type { RenewReply } from "./scripts/renew.js";

/** How far the server's clock may be ahead of our estimate, which is about one round trip. */
const clockUncertaintyMs = 250;
/** Caps a renewal's deadline. A renewal that arrives late pushes the expiry of a long lease back by the same delay. */
const maxRenewalTimeoutMs = 10_000;

/** A renewal that shortens the lease. */
interface Shortening {
  readonly ttl: number;
  /** After this monotonic time, the server ignores the request. */
  readonly effectiveUntil: number;
}

/**
 * Renews one claim's lease. It tracks renewals that shorten the lease, because a delayed one could undo a later, longer
 * renewal.
 */
export class Lease {
  readonly #deployment: Deployment;
  readonly #key: string;
  /** The longest that the lease may last after the latest request, whether or not that request got a reply. */
  #maxRemainingMs: number;
  /**
   * Tracked individually, because a reply to one request does not rule out that another is still in flight on a broken
   * connection.
   */
  #unconfirmed: readonly Shortening[] = [];

  constructor(deployment: Deployment, { key, ttl }: ClaimRequest) {
    this.#deployment = deployment;
    this.#key = key;
    this.#maxRemainingMs = ttl;
  }

  /**
   * Resets the lease to `ttl` ms. `isSoleHolder` means that no other claim can hold the lock at the same time. Rejects
   * with the driver's error.
   */
  async renew({ keys, claimName }: ClaimIdentity, ttl: number, isSoleHolder: boolean): Promise<RenewReply> {
    const { connections, renewals } = this.#deployment;
    const now = monotonicNow();
    const deadline = now + Math.min(Math.max(ttl / 3, 5), maxRenewalTimeoutMs);
    await connections.ready(deadline);
    this.#deployment.testPublishing(keys, claimName, ttl);
    // Half the ttl is a compromise. A slow network needs time, but a longer renewal may have to wait this long and must
    // still find the lease alive.
    const shortenBy = now + Math.min(ttl / 2, maxRenewalTimeoutMs);
    const shortening = ttl < this.#maxRemainingMs ? { ttl, effectiveUntil: shortenBy + clockUncertaintyMs } : undefined;
    if (shortening) {
      this.#unconfirmed = [...this.#unconfirmed.filter(({ effectiveUntil }) => effectiveUntil > now), shortening];
    } else this.#maxRemainingMs = ttl;
    const send = () => {
      const shortenUntil = shortening ? connections.serverTime(keys.slot, shortenBy) : "";
      return renewals.renew(keys, { claimName, ttl, shortenUntil, isSoleHolder }, deadline);
    };
    const sentAt = monotonicNow();
    let reply = await send();
    if (reply.outcome === "late") {
      // The server's clock may have been adjusted since we measured it, so measure it again and retry once.
      connections.clockOf(keys.slot).learn(reply.serverMicros, sentAt);
      reply = await send();
    }
    if (reply.outcome === "late") {
      throw claimError(this.#key, "received a renewal after its deadline", { noEffect: true });
    }
    if (shortening) {
      this.#unconfirmed = this.#unconfirmed.filter((pending) => pending !== shortening);
      this.#maxRemainingMs = ttl;
    }
    return reply;
  }

  /**
   * Takes the remaining lease time that the server reported. Returns true if it is longer than any of our requests
   * explains, which means that the server's clock was set back. The next renewal then shortens the lease.
   */
  detectClockSetBack(remainingMs: number): boolean {
    if (remainingMs <= this.#maxRemainingMs + clockUncertaintyMs) return false;
    this.#maxRemainingMs = remainingMs;
    return true;
  }

  /**
   * Returns how long an unconfirmed renewal for less than `ttl` can still take effect. The result is 0 or negative if
   * there is none. A renewal sent during that time guarantees nothing, because the shorter one could overwrite it.
   */
  pendingShorteningMs(ttl: number): number {
    const deadlines = this.#unconfirmed
      .filter((shorter) => shorter.ttl < ttl)
      .map(({ effectiveUntil }) => effectiveUntil);
    return Math.max(...deadlines) - monotonicNow();
  }
}
