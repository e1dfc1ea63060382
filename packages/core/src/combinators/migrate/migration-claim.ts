import type { ClaimRequest } from "../../contract/claim-request.js";
import type { FencingToken } from "../../contract/fencing-token.js";
import type { Signal } from "../../contract/signal.js";
import { asLockError, isRetryable, LockBackendError } from "../../errors/errors.js";
import { monotonicNow } from "../../time/clock.js";
import { settledWithin } from "../../time/delay.js";
import { onAbort } from "../../time/on-abort.js";
import { withDeadline } from "../../time/with-deadline.js";
import { MemberClaim, newClaim } from "../member-claim.js";
import type { MigrationTerms, Pair } from "./migration-terms.js";

/** ms that one renewal, raise or try to release may take. */
const longestCallTimeout = 4_000;

/** A claim to a lock on two backends. It always takes the first before the second. */
export abstract class MigrationClaim {
  readonly raise?: (floor: FencingToken) => Promise<boolean>;
  readonly request: ClaimRequest;
  readonly #lost = new AbortController();
  readonly lost: Signal = this.#lost.signal;
  readonly #terms: MigrationTerms;
  readonly #renewsHere: boolean;
  /** Earlier claims that were replaced, until the backend has confirmed their release. */
  readonly #leaving = new Set<Promise<unknown>>();
  #claims: Pair<MemberClaim>;
  /** True while both backends grant the lock, and the caller has the token. */
  #complete = false;
  /** True if this claim took the first in vain, because the second could not be reached. Another key may be on another server. */
  #secondFailed = false;
  #released = false;
  #wake: () => void = () => {};
  #holder: string | undefined;

  /** `renewsHere`: a lease is renewed here also after `tryAcquire` resolved, because core does not renew a session. */
  constructor(terms: MigrationTerms, request: ClaimRequest, { renewsHere }: { readonly renewsHere: boolean }) {
    this.request = request;
    this.#terms = terms;
    this.#renewsHere = renewsHere;
    this.#claims = [this.#makeClaim(0), this.#makeClaim(1)];
    const raise = (floor: FencingToken) => this.#all((claim) => claim.raise(floor));
    if (terms.raisesTokens) this.raise = raise;
  }

  get holder(): string | undefined {
    return this.#holder;
  }

  get revoked(): boolean {
    return this.#claims.some(({ claim }) => claim.revoked);
  }

  get silentSince(): number | undefined {
    return this.#claims.map(({ claim }) => claim.silentSince).find((since) => since !== undefined);
  }

  protected get claims(): Pair<MemberClaim> {
    return this.#claims;
  }

  async tryAcquire(deadline: number): Promise<FencingToken | undefined> {
    if (this.#released) return undefined;
    this.#replace((claim) => claim.sessionOver);
    const claims = this.#claims;
    const [first, second] = claims;
    await this.#take(claims, deadline);
    if (first.token === undefined || second.token === undefined) return this.#refused(claims, deadline);
    const token = first.token > second.token ? first.token : second.token;
    // This has to come before anybody sees the token: the next holder may use one of the backends only.
    const raised = await Promise.all(claims.map((claim) => claim.raise(token)));
    if (this.#released) return undefined;
    if (raised.includes(false)) {
      this.#replace(() => true);
      return undefined;
    }
    if (!this.#renewsHere) for (const claim of claims) claim.stopRenewing();
    this.#complete = true;
    return token;
  }

  async waitTurn(signal: Signal): Promise<void> {
    const [first, second] = this.#claims;
    const waiting = first.token === undefined ? first : second;
    const isWorthACall =
      !waiting.asked || waiting.sessionOver || (waiting === second && (!first.certain || second.certain));
    if (isWorthACall) return;
    const wait = new AbortController();
    this.#wake = () => wait.abort();
    const stop = onAbort(signal, this.#wake);
    try {
      await waiting.waitTurn(wait.signal);
    } finally {
      stop();
    }
  }

  async release(): Promise<void> {
    this.#released = true;
    this.#wake();
    const failures = await Promise.all([...this.#claims.map((claim) => claim.giveUp()), ...this.#leaving]);
    const failure = failures.find((reason) => reason !== undefined);
    if (failure !== undefined) throw asLockError(failure, this.request.key);
  }

  protected renewAll(ttl: number): Promise<boolean> {
    return this.#all((claim) => claim.renew(ttl));
  }

  /** Takes the first, then the second. Asks both at once when both were held: proving a hold then takes one round trip. */
  async #take([first, second]: Pair<MemberClaim>, deadline: number): Promise<void> {
    if (this.#secondFailed || (this.#terms.secondFailed && first.token === undefined)) {
      await this.#reachSecond(deadline);
    }
    if (this.#released) return;
    let secondFailed = false;
    try {
      if (first.token !== undefined && second.token !== undefined) {
        // The holder renews a complete hold, also when one backend does not answer now.
        const keepAlive = this.#renewsHere || !this.#complete;
        const takes = await Promise.allSettled([
          first.take(deadline, { keepAlive }),
          second.take(deadline, { keepAlive }),
        ]);
        secondFailed = !this.#complete && takes[1].status === "rejected";
        for (const take of takes) if (take.status === "rejected") throw take.reason;
      } else if ((await first.take(deadline)) !== undefined && !this.#released) {
        secondFailed = true;
        await second.take(deadline);
        secondFailed = false;
      }
    } catch (error) {
      // Whoever cannot get both keeps nobody out of one.
      if (secondFailed) {
        this.#secondFailed = this.#terms.secondFailed = true;
        this.#replace(() => true);
      }
      // A claim that held the second without the first would block the holder of the first, who waits for the second.
      else if (!this.#complete && first.deadline <= monotonicNow()) this.#replace((claim) => claim === second);
      throw error;
    }
    if (first.token === undefined) this.#replace((claim) => claim === second);
  }

  /** Rejects if the second backend cannot be reached now. The first is not taken before that is known. What will not pass is for the claim itself to say. */
  async #reachSecond(deadline: number): Promise<void> {
    const { key } = this.request;
    const [, second] = this.#terms.sides;
    const late = () =>
      new LockBackendError(`no answer about "${key}" in time`, { key, retryable: true, noEffect: true });
    const look = async () => second.inspect?.(key, { holdersOnly: true });
    await withDeadline(look, deadline, late, { background: false }).catch((error: unknown) => {
      if (isRetryable(error)) throw error;
    });
    this.#secondFailed = this.#terms.secondFailed = false;
  }

  async #refused(claims: Pair<MemberClaim>, deadline: number): Promise<undefined> {
    this.#complete = false;
    this.#holder = claims.find(({ token }) => token === undefined)?.claim.holder;
    if (this.request.join || this.#released) return undefined;
    this.#replace((claim) => claims.includes(claim));
    await settledWithin(Math.max(1, deadline - monotonicNow()), [...this.#leaving]);
    return undefined;
  }

  /** Gives up those claims that were used, and makes new ones in their place. */
  #replace(which: (claim: MemberClaim) => boolean): void {
    if (this.#released) return;
    const renewed = this.#claims.map((claim, side) => {
      if (!claim.used || !which(claim)) return claim;
      this.#complete = false;
      const leaving: Promise<unknown> = claim.giveUp().then((failure) => {
        this.#leaving.delete(leaving);
        return failure;
      });
      this.#leaving.add(leaving);
      return this.#makeClaim(side as 0 | 1);
    });
    this.#claims = renewed as unknown as Pair<MemberClaim>; // as many as there were
  }

  #makeClaim(side: 0 | 1): MemberClaim {
    const callTimeout = Math.min(longestCallTimeout, this.request.ttl);
    const claim: MemberClaim = new MemberClaim(newClaim(this.#terms.sides[side], this.request), this.request, {
      callTimeout,
      onDoubt: (reason) => {
        if (!this.#claims.includes(claim)) return;
        if (this.#complete) this.#lost.abort(reason);
        else this.#wake();
      },
    });
    return claim;
  }

  /** Asks both. Resolves with false as soon as one of them says so. */
  async #all(ask: (claim: MemberClaim) => Promise<boolean>): Promise<boolean> {
    if (this.#released || !this.#complete) return false;
    const refusal = new LockBackendError("refused");
    try {
      await Promise.all(
        this.#claims.map(async (claim) => {
          if (!(await ask(claim))) throw refusal;
        }),
      );
      return !this.#released;
    } catch (error) {
      if (error === refusal) return false;
      throw error;
    }
  }
}
