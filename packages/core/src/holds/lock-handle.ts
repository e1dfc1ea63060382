import type { Lock } from "../api/lock.js";
import { showAs } from "../api/show-as.js";
import { awaitConfirmation } from "../claims/await-confirmation.js";
import { checkDuration, checkEnd, checkTtl } from "../contract/check.js";
import type { LockMode } from "../contract/claim-request.js";
import type { FencingToken } from "../contract/fencing-token.js";
import type { Signal } from "../contract/signal.js";
import { LockConfigError, LockLostError } from "../errors/errors.js";
import { monotonicNow } from "../time/clock.js";
import { downgrade, downgradeForReaders } from "./downgrade.js";
import type { Hold } from "./hold.js";
import { checkTicketSupport } from "./ticket-transfer.js";

/** The lock that a caller gets: a share in a hold, which as a rule nobody else shares. */
export class LockHandle implements Lock {
  static {
    showAs(this.prototype, ({ key, fencingToken, ttl }) => ({ key, fencingToken, ttl }));
  }

  readonly hold: Hold;
  readonly #left: (() => void) | undefined;
  readonly #isWriter: boolean;
  #released: Promise<boolean> | undefined;

  /** `left` is called when the handle is given up, before the hold ends. `mode` is the one that the caller requested. */
  constructor(hold: Hold, left?: () => void, mode: LockMode = hold.request.mode) {
    this.hold = hold;
    this.#left = left;
    this.#isWriter = mode === "exclusive";
    hold.shares += 1;
    if (this.#isWriter) hold.writers += 1;
  }

  get key(): string {
    return this.hold.key;
  }

  get mode(): LockMode {
    return this.hold.mode;
  }

  get fencingToken(): FencingToken {
    return this.hold.fencingToken;
  }

  get ttl(): number {
    return this.hold.keepAlive.ttl;
  }

  get signal(): Signal {
    return this.hold.keepAlive.signal;
  }

  /** True if the handle was given up, or the hold is known to be lost. */
  get ended(): boolean {
    return this.#released !== undefined || this.hold.keepAlive.ended;
  }

  throwIfLost(marginMs = 0): void {
    this.#checkKept();
    this.hold.keepAlive.throwIfLost(checkDuration("marginMs", marginMs, 0, this.key));
  }

  certainFor(): number {
    return this.ended ? 0 : Math.max(0, this.hold.keepAlive.deadline - monotonicNow());
  }

  async extend(ttl?: number): Promise<void> {
    this.#checkKept();
    await this.hold.keepAlive.extend(ttl === undefined ? undefined : checkTtl(ttl, this.key));
  }

  async downgrade(): Promise<void> {
    this.#checkKept();
    await downgrade(this.hold);
  }

  async expireIn(ms: number): Promise<boolean> {
    const end = monotonicNow() + checkEnd("ms", ms, this.key);
    this.hold.checkAlive("lease");
    return (this.#released ??= this.#release(end));
  }

  release(): Promise<boolean> {
    return (this.#released ??= this.#release());
  }

  /** Implements `createTicket`. Every check comes before the lock is given up. */
  async transferToTicket(ticketId: string, ttlMs: number): Promise<void> {
    const { hold, key } = this;
    checkTicketSupport(hold.tracked.claim, key);
    this.throwIfLost();
    const isReentered = hold.shares > 1 || this.#left !== undefined;
    if (hold.mode !== "exclusive" || hold.request.limit !== 1 || isReentered) {
      const accepted = "an exclusive lock without a limit, which no nested call has re-entered";
      const message = `Cannot create a ticket for "${key}". Only ${accepted}, can become a ticket.`;
      throw new LockConfigError("lock", key, accepted, key, undefined, message);
    }
    const transferred = hold.transferToTicket(ticketId, ttlMs);
    this.#released = transferred.then(
      () => true,
      () => false,
    );
    await transferred;
  }

  toJSON(): { readonly key: string; readonly fencingToken: string; readonly ttl: number } {
    return { key: this.key, fencingToken: String(this.fencingToken), ttl: this.ttl };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return awaitConfirmation(this.release());
  }

  #release(end?: number): Promise<boolean> {
    // A call that waits to share the hold enters first, so that the hold does not end in between.
    this.#left?.();
    if (this.#isWriter) this.hold.writers -= 1;
    const leaving = this.hold.leave(end);
    return this.hold.hasOnlyReaders ? downgradeForReaders(this.hold).then(() => leaving) : leaving;
  }

  /** Throws if this handle was given up: others may keep the hold that it shared. */
  #checkKept(): void {
    if (this.#released !== undefined && !this.hold.keepAlive.loss()) throw new LockLostError(this.key, "was given up");
  }
}
