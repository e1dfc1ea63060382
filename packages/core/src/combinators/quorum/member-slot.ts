import type { ClaimRequest } from "../../contract/claim-request.js";
import type { Claim } from "../../contract/claim.js";
import type { FencingToken } from "../../contract/fencing-token.js";
import { asLockError, LockBackendError } from "../../errors/errors.js";
import { messageOf } from "../../errors/masked.js";
import { withDeadline } from "../../time/with-deadline.js";
import { MemberClaim, type MemberClaimOptions, newClaim } from "../member-claim.js";
import type { QuorumMember } from "./quorum-members.js";

/**
 * A member with this many unconfirmed releases gets no new attempt, because each release is retried for several
 * seconds.
 */
const maxPendingReleases = 3;
/** Caught in `join`, so it never reaches a caller. */
const tooLate = new Error("too late");

/**
 * A quorum claim's state on one member: the current claim, and earlier claims whose release the member has not
 * confirmed yet.
 */
export class MemberSlot {
  readonly name: string;
  readonly #createClaim: (claim?: Claim) => MemberClaim;
  readonly #key: string;
  /** Earlier claims that are still being released, keyed by the promise of that release. */
  readonly #pendingReleases = new Map<Promise<unknown>, MemberClaim>();
  #claim: MemberClaim;
  #isClosed = false;

  /**
   * `request` returns the request with its current ttl. `first` is an existing claim to start with, instead of a new
   * one.
   */
  constructor(
    { name, provider }: QuorumMember,
    request: () => ClaimRequest,
    options: MemberClaimOptions,
    first?: Claim,
  ) {
    this.name = name;
    this.#key = request().key;
    this.#createClaim = (claim = newClaim(provider, request())) => new MemberClaim(claim, request(), options);
    this.#claim = this.#createClaim(first);
  }

  get claim(): MemberClaim {
    return this.#claim;
  }

  /** True if the member has granted the lock to the current claim. */
  get isHeld(): boolean {
    return this.#claim.token !== undefined;
  }

  /** True if the current claim is unused and no release is pending. */
  get isEmpty(): boolean {
    return !this.#claim.isUsed && this.#pendingReleases.size === 0;
  }

  /** Attempts to acquire the lock on the member. Resolves with true if the member grants it. */
  async tryAcquire(deadline: number): Promise<boolean> {
    const granted =
      this.#pendingReleases.size < maxPendingReleases && (await this.#claim.tryAcquire(deadline)) !== undefined;
    if (granted || this.#pendingReleases.size === 0) return granted;
    // One of this slot's own earlier claims may be what blocks the lock, so report a failure instead of contention.
    const [failure] = [...this.#pendingReleases.values()].flatMap((claim) => claim.releaseFailure ?? []);
    const reason = failure === undefined ? "" : `: ${messageOf(failure)}`;
    const message = `has not confirmed yet that an earlier claim to "${this.#key}" is gone${reason}`;
    throw new LockBackendError(message, { key: this.#key, retryable: true });
  }

  /**
   * Resolves with true if the member still holds the lock with the same token. A different token means that another
   * client may have held the lock in between.
   */
  confirm(deadline: number, keepAlive: boolean): Promise<boolean> {
    const claim = this.#claim;
    const before = claim.token;
    return this.#sendOrReplace(claim, async () => (await claim.tryAcquire(deadline, { keepAlive })) === before);
  }

  renew(ttl: number): Promise<boolean> {
    const claim = this.#claim;
    return this.#sendOrReplace(claim, () => claim.renew(ttl));
  }

  raise(floor: FencingToken): Promise<boolean> {
    const claim = this.#claim;
    return this.#sendOrReplace(claim, () => claim.raise(floor));
  }

  /**
   * Adds a slow member to a hold that already has a majority, if its pending attempt is granted by `deadline`.
   * Otherwise it releases the attempt. It also releases a grant whose token is larger than the hold's, because
   * `inspect` would report that token instead. Never rejects.
   */
  async join(response: Promise<FencingToken | undefined>, token: FencingToken, deadline: number): Promise<void> {
    const claim = this.#claim;
    const joined = async (): Promise<boolean> => {
      const grantedToken = await withDeadline(
        () => response,
        deadline,
        () => tooLate,
        { background: true },
      );
      return grantedToken !== undefined && grantedToken <= token && (await claim.raise(token));
    };
    await this.#sendOrReplace(claim, joined).catch(() => this.replace(claim));
  }

  /** Makes a new attempt to add the member to a hold that already has a majority. Never rejects. */
  async rejoin(token: FencingToken, deadline: number, keepAlive: boolean): Promise<void> {
    // The unused claim was created when its predecessor was released, and the ttl may have changed since then.
    void this.#claim.release();
    const claim = this.#createClaim();
    this.#claim = claim;
    const joined = async () =>
      (await claim.tryAcquire(deadline, { keepAlive })) !== undefined && (await claim.raise(token));
    await this.#sendOrReplace(claim, joined).catch(() => this.replace(claim));
  }

  /** Releases the claim and replaces it with a new one. Does nothing if the claim is unused or was already replaced. */
  replace(claim: MemberClaim = this.#claim): void {
    if (this.#isClosed || this.#claim !== claim || !claim.isUsed) return;
    const pendingRelease: Promise<unknown> = claim.release().then((failure) => {
      this.#pendingReleases.delete(pendingRelease);
      return failure;
    });
    this.#pendingReleases.set(pendingRelease, claim);
    this.#claim = this.#createClaim();
  }

  /** Returns a promise for each earlier claim, which resolves when its release has finished or timed out. */
  pendingReleases(): readonly Promise<unknown>[] {
    return [...this.#pendingReleases.keys()];
  }

  /**
   * Releases all claims and stops creating new ones. If a release fails, rejects with its error and keeps retrying in
   * the background.
   */
  async close(): Promise<void> {
    this.#isClosed = true;
    const failures = await Promise.all([this.#claim.release(), ...this.#pendingReleases.keys()]);
    const failure = failures.find((reason) => reason !== undefined);
    if (failure !== undefined) throw asLockError(failure, this.#key);
  }

  async #sendOrReplace(claim: MemberClaim, send: () => Promise<boolean>): Promise<boolean> {
    const granted = await send();
    // A revoked claim is kept, so that it excludes other clients until the holder has learned of the revocation.
    if (!granted && !claim.claim.revoked) this.replace(claim);
    // Responses can arrive out of order: a later request may already have found the claim gone and replaced it.
    return granted && this.#claim === claim;
  }
}
