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

/** The maximum timeout for one renewal, raise or release request. */
const longestCallTimeout = 4_000;

/** A claim on two backends. It always acquires the first before the second, which prevents deadlocks. */
export abstract class MigrationClaim {
  readonly raise?: (floor: FencingToken) => Promise<boolean>;
  readonly request: ClaimRequest;
  readonly #lost = new AbortController();
  readonly lost: Signal = this.#lost.signal;
  readonly #terms: MigrationTerms;
  readonly #renewsHere: boolean;
  /** The pending releases of claims that were replaced. */
  readonly #leaving = new Set<Promise<unknown>>();
  #claims: Pair<MemberClaim>;
  /** True while the lock is held on both backends and the caller has received the token. */
  #complete = false;
  /**
   * True if this claim acquired the first backend and then could not reach the second. It is tracked per claim as well
   * as per migration, because another key may succeed on a different server and clear the shared flag.
   */
  #secondFailed = false;
  #released = false;
  #wake: () => void = () => {};
  #holder: string | undefined;

  /**
   * With `renewsLeases`, this claim keeps renewing leases after `tryAcquire` resolves, because core does not renew a
   * session claim.
   */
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
    // Raise both backends before returning the token: the next holder may use only one of them, and must get a larger
    // token.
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
    // Do not wait if there is no pending attempt to wait for, or if the state of either hold calls for a new attempt.
    const isWorthACall =
      !waiting.hasAttempted || waiting.sessionOver || (waiting === second && (!first.certain || second.certain));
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

  /**
   * Acquires the first backend, then the second. If both are already held, confirms them in parallel, in a single round
   * trip.
   */
  async #take([first, second]: Pair<MemberClaim>, deadline: number): Promise<void> {
    if (this.#secondFailed || (this.#terms.secondFailed && first.token === undefined)) {
      await this.#reachSecond(deadline);
    }
    if (this.#released) return;
    let secondFailed = false;
    try {
      if (first.token !== undefined && second.token !== undefined) {
        // Core keeps renewing a complete lease hold even if one backend fails to respond now, so do not renew it here
        // too.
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
      if (secondFailed) {
        // A claim that cannot get both backends must not block other clients on the first.
        this.#terms.secondFailed = true;
        this.#secondFailed = true;
        this.#replace(() => true);
      } else if (!this.#complete && first.deadline <= monotonicNow()) {
        // Holding only the second backend would deadlock with a client that holds the first and waits for the second.
        this.#replace((claim) => claim === second);
      }
      throw error;
    }
    if (first.token === undefined) this.#replace((claim) => claim === second);
  }

  /**
   * Rejects if the second backend is unreachable, so that the first is not locked for nothing. Non-retryable errors are
   * ignored here: if they affect locking, the attempt itself reports them.
   */
  async #reachSecond(deadline: number): Promise<void> {
    const { key } = this.request;
    const [, second] = this.#terms.sides;
    const late = () =>
      new LockBackendError(`no answer about "${key}" in time`, { key, retryable: true, noEffect: true });
    const look = async () => second.inspect?.(key, { holdersOnly: true });
    await withDeadline(look, deadline, late, { background: false }).catch((error: unknown) => {
      if (isRetryable(error)) throw error;
    });
    this.#terms.secondFailed = false;
    this.#secondFailed = false;
  }

  async #refused(claims: Pair<MemberClaim>, deadline: number): Promise<undefined> {
    this.#complete = false;
    this.#holder = claims.find(({ token }) => token === undefined)?.claim.holder;
    if (this.request.join || this.#released) return undefined;
    this.#replace((claim) => claims.includes(claim));
    await settledWithin(Math.max(1, deadline - monotonicNow()), [...this.#leaving]);
    return undefined;
  }

  /** Releases each used claim that matches the predicate, and replaces it with a new claim. */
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
    this.#claims = renewed as unknown as Pair<MemberClaim>; // `map` preserves the length.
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

  /** Sends a request to both backends. Resolves with false as soon as either of them does. */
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
