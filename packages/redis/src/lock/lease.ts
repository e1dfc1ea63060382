import { type ClaimRequest, monotonicNow, delay } from "@dlock/core/adapter";
import type { Deployment } from "./deployment.js";
import type { Standing } from "./names/claim-name.js";
import { claimError } from "./script-error.js";
import type { RenewReply } from "./scripts/renew.js";

/** ms by which the server's clock may be ahead of what is known of it: about a round trip. */
const clockDoubt = 250;
/** ms that a renewal may take, at most: one that arrives later would move the end of a long lease by as much. */
const renewalTimeout = 10_000;

/** Renews the lease of one claim. It remembers what was asked for, because a renewal that makes the lease shorter must not come late. */
export class Lease {
  readonly #deployment: Deployment;
  readonly #key: string;
  /** ms that the lease may last from the last request on, answered or not. */
  #longest: number;
  /** The request for a shorter lease that was not answered yet. `until`: monotonic ms, after which it cannot take effect any more. */
  #shorter = { ttl: Number.POSITIVE_INFINITY, until: 0 };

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
    const shortens = this.#shortens(ttl, shortenBy);
    const ask = () => {
      const shortenUntil = shortens ? connections.serverTime(keys.slot, shortenBy) : "";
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
    if (shortens) this.#shortened(ttl);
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

  /** True if a shorter lease was asked for and not answered yet. That request may take effect after a longer one, which then would prove nothing. */
  isDoubtful(ttl: number): boolean {
    return ttl > this.#shorter.ttl;
  }

  /** Resolves when that request cannot take effect any more. */
  certain(): Promise<void> {
    return delay(this.#shorter.until - monotonicNow(), { background: true });
  }

  /** A renewal is about to be sent. Returns true if it may shorten the lease: then it may take effect until `deadline` (monotonic ms). */
  #shortens(ttl: number, deadline: number): boolean {
    if (ttl >= this.#longest) {
      this.#longest = ttl;
      return false;
    }
    this.#shorter = { ttl, until: deadline + clockDoubt };
    return true;
  }

  /** A renewal that shortens was answered. That says nothing about a still shorter one that was sent after it. */
  #shortened(ttl: number): void {
    const { ttl: shortest, until } = this.#shorter;
    if (ttl > shortest && monotonicNow() < until) return;
    this.#longest = ttl;
    this.#shorter = { ttl: Number.POSITIVE_INFINITY, until: 0 };
  }
}
