import assert from "node:assert/strict";
import { createLocks } from "@dlock/core";
import type { FencingToken, LockProvider, Locks, LocksOptions } from "@dlock/core";
import type { Claim, ClaimRequest } from "@dlock/core/adapter";
import type { Harness, LinkedPeer, Peer } from "../harness/harness.js";
import { now, sleep } from "../time/clock.js";
import { settledWithin } from "../time/deadlines.js";
import { Stopwatch } from "../time/stopwatch.js";

const run = crypto.randomUUID().slice(0, 8);
let keys = 0;

/** A successful `tryAcquire`. */
export interface Acquisition {
  readonly token: FencingToken;
  /** Times just before and just after the call that returned the token, in ms of `performance.now()`. */
  readonly askedAt: number;
  readonly grantedAt: number;
}

/** Gives one law its peers, claims and locks, and closes them when the law is over. */
export class LawContext {
  readonly harness: Harness;
  /** The ttl in ms for holds and places in the queue that must end by themselves. */
  readonly ttl: number;
  readonly slack: number;
  readonly deadWaiter: number;
  /** The ttl in ms for holds that must not end by themselves, however slow the machine is. */
  readonly longTtl = 60_000;
  readonly #peers: Peer[] = [];
  readonly #claims: Claim[] = [];
  readonly #locks: Locks[] = [];
  readonly #cleanups: (() => unknown)[] = [];
  #failure: { readonly error: unknown } | undefined;

  /** `pace` is the factor by which all times are longer than on a quiet machine. */
  constructor(harness: Harness, pace = 1) {
    const { ttl = 400, slack = 300, deadWaiter = ttl } = harness.timing ?? {};
    this.harness = harness;
    // The harness opens a session with a fixed timeout, which `pace` cannot change.
    this.ttl = ttl * (harness.guarantees.alive === "session" ? 1 : pace);
    this.slack = slack * pace;
    this.deadWaiter = deadWaiter * pace;
  }

  /** Returns a new key that no other law uses. */
  key(): string {
    return `${this.harness.name}-${run}-${++keys}`;
  }

  peer(): Promise<Peer>;
  peer<Opened extends Peer>(open: () => Promise<Opened>): Promise<Opened>;
  async peer(open: () => Promise<Peer> = this.harness.open): Promise<Peer> {
    const peer = await open();
    this.#peers.push(peer);
    return peer;
  }

  async linkedPeer(): Promise<LinkedPeer> {
    assert.ok(this.harness.openLinked);
    const peer = await this.harness.openLinked();
    this.#peers.push(peer);
    return peer;
  }

  /** Opens a peer whose holds expire after `goSilent`, unless they are renewed. */
  expiringPeer(): Promise<Peer> {
    return this.harness.guarantees.alive === "lease" ? this.peer() : this.linkedPeer();
  }

  /** Makes a peer look dead to the server. Where holds live by a lease there is nothing to do: the law just does not renew it. */
  goSilent(peer: Peer): void {
    if (this.harness.guarantees.alive !== "lease") (peer as LinkedPeer).link.freeze();
  }

  comeBack(peer: Peer): void {
    if (this.harness.guarantees.alive !== "lease") (peer as LinkedPeer).link.heal();
  }

  claim(peer: { readonly provider: LockProvider }, request: Partial<ClaimRequest> & { readonly key: string }): Claim {
    const claim = peer.provider.claim({
      id: crypto.randomUUID(),
      owner: "conformance",
      ttl: this.longTtl,
      mode: "exclusive",
      limit: 1,
      join: true,
      ...request,
    });
    this.#claims.push(claim);
    return claim;
  }

  async locks(peer: { readonly provider: LockProvider }, options?: LocksOptions): Promise<Locks> {
    const locks = await createLocks(peer.provider, options);
    this.#locks.push(locks);
    return locks;
  }

  /** Registers a function that is called when the law is over, before anything is closed. */
  finally(cleanup: () => unknown): void {
    this.#cleanups.push(cleanup);
  }

  /** Lets the law fail with this error at its end, although its steps succeeded. */
  reportFailure(error: unknown): void {
    this.#failure ??= { error };
  }

  /** Calls `tryAcquire` of a claim. Repeats the call after errors that are retryable. */
  tryAcquire(claim: Claim): Promise<FencingToken | undefined> {
    return this.retryWhilePassing(() =>
      settledWithin(5_000 + this.slack, claim.tryAcquire(now() + 5_000), "tryAcquire"),
    );
  }

  /** Repeats a call after errors that are retryable, for `slack` ms. */
  async retryWhilePassing<Value>(call: () => Promise<Value>): Promise<Value> {
    const watch = new Stopwatch();
    for (;;) {
      // Checked before the call, so that a slow call that fails gets one more try.
      const isLast = await watch.passed(this.slack);
      try {
        return await call();
      } catch (error) {
        if (isLast || !isRetryable(error)) throw error;
        await sleep(5);
      }
    }
  }

  /** Calls `tryAcquire` until the claim holds. Rejects with an `AssertionError` after `timeout` ms; default: `slack`. */
  async acquireWithin(claim: Claim, timeout: number = this.slack, what = "the lock"): Promise<Acquisition> {
    const watch = new Stopwatch();
    for (;;) {
      const askedAt = now();
      const token = await this.tryAcquire(claim);
      const grantedAt = now();
      if (token !== undefined) return { token, askedAt, grantedAt };
      assert.ok(!(await watch.passed(timeout)), `${what} was not to be had within ${Math.round(timeout)} ms`);
      await sleep(5);
    }
  }

  /** Resolves with true if the claim says that it holds. An error counts as no. */
  async reportsHold(claim: Claim): Promise<boolean> {
    const token = await settledWithin(5_000, claim.tryAcquire(now() + 2_000), "tryAcquire").catch(() => undefined);
    return token !== undefined;
  }

  /** Asserts that a new claim that does not queue gets the lock within `timeout` ms, and releases it. Resolves with its token. */
  async assertFree(peer: Peer, key: string, timeout: number = this.slack): Promise<FencingToken> {
    const stranger = this.claim(peer, { key, join: false });
    const { token } = await this.acquireWithin(stranger, timeout, "a lock that should be free");
    await stranger.release();
    return token;
  }

  async assertTaken(peer: Peer, key: string): Promise<void> {
    const stranger = this.claim(peer, { key, join: false });
    const token = await this.tryAcquire(stranger);
    await stranger.release();
    assert.equal(token, undefined, "a lock that is held was given to somebody else");
  }

  /** Returns how many ms the server keeps this hold after its holder died. */
  lifetime(claim: Claim, asked: number = this.ttl): number {
    return claim.ttl ?? asked;
  }

  /** Returns the time, in ms of `performance.now()`, until which the claim may rely on its hold. */
  certainUntil(claim: Claim, askedAt: number, asked: number = this.ttl): number {
    return "certainUntil" in claim ? claim.certainUntil() : askedAt + this.lifetime(claim, asked);
  }

  async end(): Promise<void> {
    for (const cleanup of this.#cleanups) await settled(cleanup());
    for (const peer of this.#peers) if ("link" in peer) (peer as LinkedPeer).link.heal();
    await settled(Promise.all(this.#locks.map((locks) => settled(locks.close()))));
    await settled(Promise.all(this.#claims.map((claim) => settled(claim.release()))));
    await settled(Promise.all(this.#peers.map((peer) => settled(peer.close()))));
    if (this.#failure) throw this.#failure.error;
  }
}

function isRetryable(error: unknown): boolean {
  return typeof error === "object" && error !== null && "retryable" in error && error.retryable === true;
}

/** Waits for 200 ms at most and ignores errors: core undoes attempts of unknown outcome in the background. */
async function settled(outcome: unknown): Promise<void> {
  await settledWithin(200, Promise.resolve(outcome), "cleaning up").catch(() => {});
}
