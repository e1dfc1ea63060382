import { type ClaimRequest, monotonicNow } from "@dlock/core/adapter";
import type { Deployment } from "./deployment.js";
import type { Standing } from "./names/claim-name.js";
import { claimError } from "./script-error.js";
import type { RenewReply } from "./scripts/renew.js";

/** How far the server's clock may be ahead of our estimate, which is about one round trip. */
const clockDoubt = 250;
/** Caps a renewal's deadline. A renewal that arrives late pushes the expiry of a long lease back by the same delay. */
const renewalTimeout = 10_000;

/** A renewal that shortens the lease. */
interface Shortening {
  readonly ttl: number;
  /** After this monotonic time, the server ignores the request. */
  readonly until: number;
}

/**
 * Renews one claim's lease. It tracks renewals that shorten the lease, because a delayed one could undo a later, longer
 * renewal.
 */
export class Lease {
  readonly #deployment: Deployment;
  readonly #key: string;
  /** The longest that the lease may last after the latest request, whether or not that request got a reply. */
  #longest: number;
  /**
   * Tracked individually, because a reply to one request does not rule out that another is still in flight on a broken
   * connection.
   */
  #unanswered: readonly Shortening[] = [];

  constructor(deployment: Deployment, { key, ttl }: ClaimRequest) {
    this.#deployment = deployment;
    this.#key = key;
    this.#longest = ttl;
  }

  /**
   * Resets the lease to `ttl` ms. `isSoleHolder` means that no other claim can hold the lock at the same time. Rejects
   * with the driver's error.
   */
  async renew({ keys, claimName }: Standing, ttl: number, alone: boolean): Promise<RenewReply> {
    const { connections, renewals } = this.#deployment;
    const now = monotonicNow();
    const deadline = now + Math.min(Math.max(ttl / 3, 5), renewalTimeout);
    await connections.ready(deadline);
    this.#deployment.testPublishing(keys, claimName, ttl);
    // Half the ttl is a compromise. A slow network needs time, but a longer renewal may have to wait this long and must
    // still find the lease alive.
    const shortenBy = now + Math.min(ttl / 2, renewalTimeout);
    const shortening = ttl < this.#longest ? { ttl, until: shortenBy + clockDoubt } : undefined;
    if (shortening) this.#unanswered = [...this.#unanswered.filter(({ until }) => until > now), shortening];
    else this.#longest = ttl;
    const ask = () => {
      const shortenUntil = shortening ? connections.serverTime(keys.slot, shortenBy) : "";
      return renewals.renew(keys, { claimName, ttl, shortenUntil, alone }, deadline);
    };
    const askedAt = monotonicNow();
    let reply = await ask();
    if (reply.outcome === "late") {
      // The server's clock may have been adjusted since we measured it, so measure it again and retry once.
      connections.clockOf(keys.slot).learn(reply.serverMicros, askedAt);
      reply = await ask();
    }
    if (reply.outcome === "late") throw claimError(this.#key, "got the renewal after its deadline", { noEffect: true });
    if (shortening) {
      this.#unanswered = this.#unanswered.filter((other) => other !== shortening);
      this.#longest = ttl;
    }
    return reply;
  }

  /**
   * Takes the remaining lease time that the server reported. Returns true if it is longer than any of our requests
   * explains, which means that the server's clock was set back. The next renewal then shortens the lease.
   */
  outlasts(left: number): boolean {
    if (left <= this.#longest + clockDoubt) return false;
    this.#longest = left;
    return true;
  }

  /**
   * Returns how long an unconfirmed renewal for less than `ttl` can still take effect. The result is 0 or negative if
   * there is none. A renewal sent during that time guarantees nothing, because the shorter one could overwrite it.
   */
  doubtAbout(ttl: number): number {
    const ends = this.#unanswered.filter((shorter) => shorter.ttl < ttl).map(({ until }) => until);
    return Math.max(...ends) - monotonicNow();
  }
}
