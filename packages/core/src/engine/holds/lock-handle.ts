import type { Lock } from "../../api/lock.js";
import { setInspectOutput } from "../../api/inspect-output.js";
import { awaitConfirmation } from "../claims/background-releases.js";
import { checkDuration, checkExpiry, checkTtl } from "../../contract/check.js";
import type { LockMode } from "../../contract/claim-request.js";
import type { FencingToken } from "../../contract/fencing-token.js";
import type { Signal } from "../../contract/signal.js";
import { version } from "../../copies/version.js";
import { LockConfigError } from "../../errors/config-error.js";
import { LockLostError } from "../../errors/errors.js";
import { monotonicNow } from "../../time/clock.js";
import { downgrade, downgradeForReaders } from "./downgrade.js";
import type { Hold } from "./hold.js";
import { releaseHandle, releaseToTicket } from "./release.js";
import { checkTicketSupport, type TicketTarget } from "./ticket-transfer.js";

/**
 * The implementation of `Lock`: one caller's reference to a hold. A hold has several handles only after reentrant
 * calls.
 */
export class LockHandle implements Lock {
  static {
    setInspectOutput(this.prototype, ({ key, fencingToken, ttl }) => ({ key, fencingToken, ttl }));
    // The recipes' `instanceof` must also match a handle from another copy of this version.
    const brand = Symbol.for(`@dlock/core/${version}/LockHandle`);
    Object.defineProperty(this.prototype, brand, {});
    Object.defineProperty(this, Symbol.hasInstance, { value: (lock: unknown) => brand in Object(lock) });
  }

  readonly hold: Hold;
  readonly #onRelease: (() => void) | undefined;
  readonly #isWriter: boolean;
  #releaseResult: Promise<boolean> | undefined;

  /**
   * `onRelease` is called when this handle is released, before the hold ends. `mode` is the mode that the caller
   * requested.
   */
  constructor(hold: Hold, onRelease?: () => void, mode: LockMode = hold.request.mode) {
    this.hold = hold;
    this.#onRelease = onRelease;
    this.#isWriter = mode === "exclusive";
    hold.addHandle(this);
    if (this.#isWriter) hold.writerCount += 1;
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

  get isReleased(): boolean {
    return this.#releaseResult !== undefined;
  }

  /** Ends the hold if its lease has run out. Returns true if the hold is lost or this handle has been released. */
  checkEnded(): boolean {
    return this.#releaseResult !== undefined || this.hold.keepAlive.checkEnded();
  }

  throwIfLost(marginMs = 0): void {
    this.#checkNotReleased();
    this.hold.keepAlive.throwIfLost(checkDuration("marginMs", marginMs, 0, this.key));
  }

  certainFor(): number {
    return this.checkEnded() ? 0 : Math.max(0, this.hold.keepAlive.deadline - monotonicNow());
  }

  async extend(ttl?: number): Promise<void> {
    this.#checkNotReleased();
    const { keepAlive, context, tracked, request } = this.hold;
    await keepAlive.extend(ttl === undefined ? undefined : checkTtl(ttl, this.key));
    if (ttl !== undefined) context.ignoredTtl.check(tracked.claim, request, ttl);
  }

  async downgrade(): Promise<void> {
    this.#checkNotReleased();
    await downgrade(this.hold, () => this.#checkNotReleased());
  }

  async expireIn(ms: number): Promise<boolean> {
    const end = monotonicNow() + checkExpiry("ms", ms, this.key);
    this.hold.checkAlive("lease");
    this.#releaseResult ??= this.#release(end);
    return this.#releaseResult;
  }

  release(): Promise<boolean> {
    this.#releaseResult ??= this.#release();
    return this.#releaseResult;
  }

  /** Resolves with the ticket's token. All checks run first, so the caller keeps its lock if one of them fails. */
  async transferToTicket(target: TicketTarget): Promise<FencingToken> {
    const { hold, key } = this;
    checkTicketSupport(hold.tracked.claim, key);
    this.throwIfLost();
    // Refuse if a nested call has asked with `expireIn` to keep others out, because the ticket could end before then.
    const isKept = hold.keepUntil !== undefined && hold.keepUntil > monotonicNow();
    const isReentered = hold.handleCount > 1 || this.#onRelease !== undefined || isKept;
    if (hold.mode !== "exclusive" || hold.request.limit !== 1 || isReentered) {
      const accepted = "an exclusive lock without a limit, which no nested call has re-entered";
      const message = `Cannot create a ticket for "${key}". Only ${accepted}, can become a ticket.`;
      throw new LockConfigError({ field: "lock", value: key, accepted, key, message });
    }
    const transferred = releaseToTicket(hold, target);
    this.#releaseResult = transferred.then(
      () => true,
      () => false,
    );
    return transferred;
  }

  toJSON(): { readonly key: string; readonly fencingToken: string; readonly ttl: number } {
    return { key: this.key, fencingToken: String(this.fencingToken), ttl: this.ttl };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await awaitConfirmation(this.release());
  }

  #release(end?: number): Promise<boolean> {
    this.hold.unwatchHandle(this);
    // Serve any waiting reentrant call first, so that the hold does not end between the two handles.
    this.#onRelease?.();
    if (this.#isWriter) this.hold.writerCount -= 1;
    const result = releaseHandle(this.hold, end);
    return this.hold.hasOnlyReaders ? downgradeForReaders(this.hold).then(() => result) : result;
  }

  /** Throws if this handle has been released. The hold cannot tell, because other handles may still keep it alive. */
  #checkNotReleased(): void {
    if (this.#releaseResult !== undefined && !this.hold.keepAlive.checkLoss()) {
      throw new LockLostError(this.key, "was given up");
    }
  }
}
