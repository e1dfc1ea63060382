import { asLockError } from "../errors/classify.js";
import type { MemberClaim } from "./member-claim.js";

/** The member claims that a quorum or migration has given up, and whose releases are not confirmed yet. */
export class PendingReleases {
  readonly #claims = new Map<MemberClaim, Promise<unknown>>();

  get size(): number {
    return this.#claims.size;
  }

  /** The error that keeps one of the releases from being confirmed, or `undefined` if none is known. */
  get failure(): unknown {
    return [...this.#claims.keys()].find((claim) => claim.releaseFailure !== undefined)?.releaseFailure;
  }

  /** Releases the claim in the background. */
  release(claim: MemberClaim): void {
    const released = claim.release().then((failure) => {
      this.#claims.delete(claim);
      return failure;
    });
    this.#claims.set(claim, released);
  }

  /** Waits for the releases that are pending now. Rejects if one has failed for good. */
  async confirmed(key: string): Promise<void> {
    const failures = await Promise.all(this.#claims.values());
    const failure = failures.find((reason) => reason !== undefined);
    if (failure !== undefined) throw asLockError(failure, key);
  }
}
