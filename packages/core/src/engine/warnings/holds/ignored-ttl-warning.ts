import type { Emitter } from "../../../api/emitter.js";
import type { LockRequest } from "../../../api/lock-request.js";
import { isLease } from "../../../contract/claim.js";
import type { EngineClaim } from "../../../contract/composite-claim.js";
import type { Guarantees } from "../../../contract/guarantees.js";

/** Warns, once for each `Locks`, that a silent holder keeps its lock for less time than the user asked for. */
export class IgnoredTtlWarning {
  readonly #emitter: Emitter;
  readonly #guaranteesOf: (key: string) => Guarantees;
  #hasWarned = false;

  constructor(emitter: Emitter, guaranteesOf: (key: string) => Guarantees) {
    this.#emitter = emitter;
    this.#guaranteesOf = guaranteesOf;
  }

  /** `claim` holds the lock for `request`, and the user has asked for `givenMs`, then or in a later `extend`. */
  check(claim: EngineClaim, { key, ttl }: LockRequest, givenMs: number): void {
    const limitMs = fixedTtl(claim, ttl) ?? givenMs;
    if (this.#hasWarned || givenMs <= limitMs) return;
    this.#hasWarned = true;
    const problem = `The backend cannot apply a ttl of ${givenMs} ms to "${key}". A holder that is paused or disconnected loses the lock within ${limitMs} ms; a running one is not affected.`;
    const { alive } = this.#guaranteesOf(key);
    const settings: string[] = [];
    if (alive === "session" || (alive === "connection" && limitMs < ttl)) {
      settings.push("the session timeout (sessionTimeout on ZooKeeper, within the server's limits)");
    }
    if (givenMs > ttl && (alive === "connection" || claim.backendClaims !== undefined)) {
      settings.push("the ttl with which you acquire the lock, which extend() cannot change here");
    }
    const remedy = `To allow a longer pause, raise ${settings.join(" and ") || "the backend's own limit for a lease"}.`;
    this.#emitter.warn({ code: "IGNORED_TTL", message: `${problem} ${remedy}`, key });
  }
}

/** A migration with a session renews its leases with their first ttl, and loses the lock with its shorter side. */
function fixedTtl(claim: EngineClaim, firstTtl: number): number | undefined {
  if (isLease(claim) || claim.backendClaims === undefined) return claim.ttl;
  return Math.min(...claim.backendClaims.map((side) => fixedTtl(side, firstTtl) ?? firstTtl));
}
