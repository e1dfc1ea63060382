import { type ClaimRequest, monotonicNow } from "@dlock/core/adapter";
import type { Deployment } from "./deployment.js";
import type { Standing } from "./names/claim-name.js";
import { claimError } from "./script-error.js";
import type { RenewReply } from "./scripts/renew.js";

/** ms by which the server's clock may be ahead of what is known of it: about a round trip. */
const clockDoubt = 250;
/** ms that a renewal may take, at most: one that arrives later would move the end of a long lease by as much. */
const renewalTimeout = 10_000;

/** A request for a shorter lease. */
interface Shortening {
  readonly ttl: number;
  /** Monotonic ms after which it cannot take effect any more. */
  readonly until: number;
}

/** Renews the lease of one claim. It remembers what was asked for, because a renewal that makes the lease shorter must not come late. */
export class Lease {
  readonly #deployment: Deployment;
  readonly #key: string;
  /** ms that the lease may last from the last request on, answered or not. */
  #longest: number;
  /** The answer to one request says nothing about another one: that may still be on its way, on a connection that has broken. */
  #unanswered: readonly Shortening[] = [];

  constructor(deployment: Deployment, { key, ttl }: ClaimRequest) {
    this.#deployment = deployment;
    this.#key = key;
    this.#longest = ttl;
  }

  /** Restarts the lease at `ttl` ms. `alone`: no other claim can hold beside this one. Rejects with the driver's error. */
  async renew({ keys, claimName }: Standing, ttl: number, alone: boolean): Promise<RenewReply> {
    const { connections, renewals } = this.#deployment;
    const now = monotonicNow();
    const deadline = now + Math.min(Math.max(ttl / 3, 5), renewalTimeout);
    await connections.ready(deadline);
    this.#deployment.testPublishing(keys, claimName, ttl);
    // Not too soon for a slow link. But a longer renewal may have to wait until then, and must still find the lease.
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
      // Perhaps its clock was set since we learned it.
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
   * The server says that the lease goes on for `left` ms. Returns true if no request explains that: its clock was set back. The next renewal then
   * makes the lease shorter.
   */
  outlasts(left: number): boolean {
    if (left <= this.#longest + clockDoubt) return false;
    this.#longest = left;
    return true;
  }

  /**
   * Returns the ms for which a request for less than `ttl` may still take effect; 0 or less if none may. A longer renewal that is sent before
   * would prove nothing.
   */
  doubtAbout(ttl: number): number {
    const ends = this.#unanswered.filter((shorter) => shorter.ttl < ttl).map(({ until }) => until);
    return Math.max(...ends) - monotonicNow();
  }
}
