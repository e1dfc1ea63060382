import type { ClaimRequest } from "../../contract/claim-request.js";
import type { Claim } from "../../contract/claim.js";
import type { FencingToken } from "../../contract/fencing-token.js";
import { asLockError, LockBackendError } from "../../errors/errors.js";
import { messageOf } from "../../errors/masked.js";
import { withDeadline } from "../../time/with-deadline.js";
import { MemberClaim, type MemberClaimTerms, newClaim } from "../member-claim.js";
import type { QuorumMember } from "./quorum-members.js";

/**
 * A member with this many unconfirmed releases gets no new attempt, because each release is retried for several
 * seconds.
 */
const mostLeaving = 3;
/** Caught in `join`, so it never reaches a caller. */
const tooLate = new Error("too late");

/**
 * A quorum claim's state on one member: the current claim, and earlier claims whose release the member has not
 * confirmed yet.
 */
export class MemberSlot {
  readonly name: string;
  readonly #makeClaim: (claim?: Claim) => MemberClaim;
  readonly #key: string;
  /** Earlier claims that are still being released, keyed by the promise of that release. */
  readonly #leaving = new Map<Promise<unknown>, MemberClaim>();
  #claim: MemberClaim;
  #closed = false;

  /**
   * `request` returns the request with its current ttl. `first` is an existing claim to start with, instead of a new
   * one.
   */
  constructor({ name, provider }: QuorumMember, request: () => ClaimRequest, terms: MemberClaimTerms, first?: Claim) {
    this.name = name;
    this.#key = request().key;
    this.#makeClaim = (claim = newClaim(provider, request())) => new MemberClaim(claim, request(), terms);
    this.#claim = this.#makeClaim(first);
  }

  get claim(): MemberClaim {
    return this.#claim;
  }

  /** True if the member has granted the lock to the current claim. */
  get held(): boolean {
    return this.#claim.token !== undefined;
  }

  /** True if the current claim is unused and no release is pending. */
  get empty(): boolean {
    return !this.#claim.used && this.#leaving.size === 0;
  }

  /** Attempts to acquire the lock on the member. Resolves with true if the member grants it. */
  async ask(limit: number): Promise<boolean> {
    const granted = this.#leaving.size < mostLeaving && (await this.#claim.take(limit)) !== undefined;
    if (granted || this.#leaving.size === 0) return granted;
    // One of this slot's own earlier claims may be what blocks the lock, so report a failure instead of contention.
    const [why] = [...this.#leaving.values()].flatMap((claim) => claim.releaseFailure ?? []);
    const reason = why === undefined ? "" : `: ${messageOf(why)}`;
    const message = `has not confirmed yet that an earlier claim to "${this.#key}" is gone${reason}`;
    throw new LockBackendError(message, { key: this.#key, retryable: true });
  }

  /**
   * Resolves with true if the member still holds the lock with the same token. A different token means that another
   * client may have held the lock in between.
   */
  prove(limit: number, keepAlive: boolean): Promise<boolean> {
    const claim = this.#claim;
    const before = claim.token;
    return this.#orReplace(claim, async () => (await claim.take(limit, { keepAlive })) === before);
  }

  renew(ttl: number): Promise<boolean> {
    const claim = this.#claim;
    return this.#orReplace(claim, () => claim.renew(ttl));
  }

  raise(floor: FencingToken): Promise<boolean> {
    const claim = this.#claim;
    return this.#orReplace(claim, () => claim.raise(floor));
  }

  /**
   * Adds a slow member to a hold that already has a majority, if its pending attempt is granted by `deadline`.
   * Otherwise it releases the attempt. It also releases a grant whose token is larger than the hold's, because
   * `inspect` would report that token instead. Never rejects.
   */
  async join(answer: Promise<FencingToken | undefined>, token: FencingToken, until: number): Promise<void> {
    const claim = this.#claim;
    const joined = async (): Promise<boolean> => {
      const given = await withDeadline(
        () => answer,
        until,
        () => tooLate,
        { background: true },
      );
      return given !== undefined && given <= token && (await claim.raise(token));
    };
    await this.#orReplace(claim, joined).catch(() => this.replace(claim));
  }

  /** Makes a new attempt to add the member to a hold that already has a majority. Never rejects. */
  async fill(token: FencingToken, limit: number, keepAlive: boolean): Promise<void> {
    // The unused claim was created when its predecessor was released, and the ttl may have changed since then.
    void this.#claim.giveUp();
    const claim = this.#makeClaim();
    this.#claim = claim;
    const joined = async () => (await claim.take(limit, { keepAlive })) !== undefined && (await claim.raise(token));
    await this.#orReplace(claim, joined).catch(() => this.replace(claim));
  }

  /** Releases the claim and replaces it with a new one. Does nothing if the claim is unused or was already replaced. */
  replace(claim: MemberClaim = this.#claim): void {
    if (this.#closed || this.#claim !== claim || !claim.used) return;
    const leaving: Promise<unknown> = claim.giveUp().then((failure) => {
      this.#leaving.delete(leaving);
      return failure;
    });
    this.#leaving.set(leaving, claim);
    this.#claim = this.#makeClaim();
  }

  /** Returns a promise for each earlier claim, which resolves when its release has finished or timed out. */
  left(): readonly Promise<unknown>[] {
    return [...this.#leaving.keys()];
  }

  /**
   * Releases all claims and stops creating new ones. If a release fails, rejects with its error and keeps retrying in
   * the background.
   */
  async close(): Promise<void> {
    this.#closed = true;
    const failures = await Promise.all([this.#claim.giveUp(), ...this.#leaving.keys()]);
    const failure = failures.find((reason) => reason !== undefined);
    if (failure !== undefined) throw asLockError(failure, this.#key);
  }

  async #orReplace(claim: MemberClaim, ask: () => Promise<boolean>): Promise<boolean> {
    const granted = await ask();
    // A revoked claim is kept, so that it excludes other clients until the holder has learned of the revocation.
    if (!granted && !claim.claim.revoked) this.replace(claim);
    // Responses can arrive out of order: a later request may already have found the claim gone and replaced it.
    return granted && this.#claim === claim;
  }
}
