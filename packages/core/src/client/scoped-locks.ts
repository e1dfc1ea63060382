import type { LockEventName, LockEvents, LockListener } from "../api/events.js";
import type { ForceReleaseOptions, ForceReleaseResult } from "../api/force-release.js";
import { acquireFields, checkLockRequest, type Defaults, type LockRequest } from "../api/lock-request.js";
import type { LockSet } from "../api/lock-set.js";
import type { Lock } from "../api/lock.js";
import type { Locks, Task } from "../api/locks.js";
import type { AcquireOptions, CloseOptions, TryOptions } from "../api/options.js";
import { showAs } from "../api/show-as.js";
import { withJson } from "../api/with-json.js";
import { awaitConfirmation } from "../claims/await-confirmation.js";
import { checkDuration, checkFields } from "../contract/check.js";
import type { Guarantees } from "../contract/guarantees.js";
import { fitsPattern } from "../contract/key-pattern.js";
import type { LockStatus } from "../contract/lock-status.js";
import { isMark } from "../contract/mark-key.js";
import type { ProviderNotice } from "../contract/provider.js";
import { checkText, prefixedKey } from "../contract/text.js";
import { asLockError, LockConfigError, LockLostError } from "../errors/errors.js";
import type { LockHandle } from "../holds/lock-handle.js";
import { keepProcessAlive } from "../time/keep-process-alive.js";
import { invoke } from "../time/with-deadline.js";
import { checkCapacity } from "../waiting/capacity.js";
import type { LockCoordinator } from "../waiting/lock-coordinator.js";
import { runInSection, runOutside } from "../waiting/section.js";
import { acquireAll } from "./acquire-all.js";
import { isReceipt } from "../holds/receipt.js";
import { askBackend } from "./ask-backend.js";
import { forceRelease } from "./force-release.js";
import { parseSectionArguments, type SectionArguments } from "./section-arguments.js";
import { holdersOfWholeKey, prefixTwice } from "./whole-key.js";

/** The longest time, in ms, that `close` waits for releases, even if `backendTimeout` is longer. */
const closeTimeout = 10_000;

interface Scope {
  readonly coordinator: LockCoordinator;
  readonly defaults: Defaults;
  readonly prefix: string;
}

/** The `Locks` that a user gets: all keys start with one prefix. */
export class ScopedLocks implements Locks {
  static {
    showAs(this.prototype, () => "Locks {}");
  }

  /** Tells those who listen to these locks. Does nothing for locks of another copy of the package, or of a test. */
  static warn(locks: Locks, notice: ProviderNotice): void {
    if (#coordinator in locks) locks.#coordinator.emitter.warn(notice);
  }

  /** Emits `tickEnded`, for the same locks as `warn`. */
  static endTick(
    locks: Locks,
    key: string,
    owner: string | undefined,
    ending: Omit<LockEvents["tickEnded"], "key" | "owner">,
  ): void {
    if (!(#coordinator in locks) || !locks.#coordinator.emitter.hears("tickEnded")) return;
    const call = { key: locks.#wholeKey(key), owner: owner ?? locks.#defaults.owner };
    locks.#coordinator.emitter.emit("tickEnded", { ...call, ...ending });
  }

  /** Returns the internals that recipes need, or `undefined` for any other implementation of `Locks`. */
  static scopeOf(locks: unknown): Scope | undefined {
    if (typeof locks !== "object" || locks === null || !(#coordinator in locks)) return undefined;
    return { coordinator: locks.#coordinator, defaults: locks.#defaults, prefix: locks.#prefix };
  }

  readonly #coordinator: LockCoordinator;
  readonly #defaults: Defaults;
  readonly #prefix: string;
  /** Closes what was opened for these locks. Left out for locks that `prefixed` made. */
  readonly #closeProvider: (() => Promise<void>) | undefined;
  #closing: Promise<void> | undefined;

  constructor(coordinator: LockCoordinator, defaults: Defaults, prefix: string, closeProvider?: () => Promise<void>) {
    this.#coordinator = coordinator;
    this.#defaults = defaults;
    this.#prefix = prefix;
    this.#closeProvider = closeProvider;
  }

  get guarantees(): Guarantees {
    return this.#coordinator.provider.guarantees;
  }

  async withLock<Result>(key: string, ...rest: SectionArguments<AcquireOptions, Task<Result>>): Promise<Result> {
    const { options, task } = parseSectionArguments("withLock", key, rest);
    return runAndRelease(await this.#acquire(key, options), task);
  }

  async tryWithLock<Result>(
    key: string,
    ...rest: SectionArguments<TryOptions, Task<Result>>
  ): Promise<{ result: Result } | undefined> {
    const { options, task } = parseSectionArguments("tryWithLock", key, rest);
    const lock = await this.#coordinator.acquire(this.#request(key, options, true));
    return lock && { result: await runAndRelease(lock, task) };
  }

  acquire(key: string, options?: AcquireOptions): Promise<Lock> {
    return invoke(() => this.#acquire(key, options));
  }

  tryAcquire(key: string, options?: TryOptions): Promise<Lock | undefined> {
    return invoke(() => this.#coordinator.acquire(this.#request(key, options, true)));
  }

  async acquireAll(keys: readonly string[], options: AcquireOptions = {}): Promise<LockSet> {
    checkFields("options", options, acquireFields);
    const { waitTimeout = this.#defaults.waitTimeout } = options;
    if (Array.isArray(keys) && keys.length === 0) {
      // Without a key, no request would notice bad options, closed locks or an aborted signal.
      const { signal } = checkLockRequest("", options, this.#defaults, false);
      this.#coordinator.checkOpen();
      if (signal?.aborted) throw signal.reason;
    }
    // Checks all keys before it asks for the first lock: whoever waits for that may be waiting for one that this section has.
    if (Array.isArray(keys)) {
      for (const key of keys) if (typeof key === "string") this.#coordinator.checkReentry(this.#request(key, options));
    }
    const withTimeout = { ...options, waitTimeout };
    const check = (all: readonly string[]) =>
      checkCapacity(
        this.#coordinator.provider,
        all.map((key) => this.#wholeKey(key)),
      );
    return acquireAll(keys, (key, rest, held) => this.#acquire(key, rest, held), withTimeout, check);
  }

  prefixed(prefix: string): Locks {
    return new ScopedLocks(this.#coordinator, this.#defaults, prefixedKey(this.#prefix, prefix, "prefix"));
  }

  async inspect(key: string): Promise<LockStatus> {
    const { provider } = this.#coordinator;
    const wholeKey = this.#wholeKey(key);
    this.#coordinator.checkOpen(wholeKey);
    const call = provider.inspect?.bind(provider);
    if (!call) throw new LockConfigError("inspect", key, "a backend whose provider can inspect", wholeKey);
    // The caller may go on to `forceRelease` with a token of the answer.
    const look = async () => statusWithJson(await call(wholeKey, { keepTokens: true }));
    const status = await askBackend(look, this.#defaults.backendTimeout, wholeKey);
    if (status.holders.length > 0) return status;
    // This serves a warning only, so its failure must not cost the result.
    const listed = await this.#holdersOfWholeKey(key).catch(() => []);
    if (listed.length > 0) this.#coordinator.emitter.warn(prefixTwice("inspect", this.#prefix, key));
    return status;
  }

  async *list(pattern = "*"): AsyncGenerator<LockStatus, void> {
    const { provider } = this.#coordinator;
    checkText("pattern", pattern);
    this.#coordinator.checkOpen();
    if (!provider.list) throw new LockConfigError("list", pattern, "a backend whose provider can list its locks");
    try {
      for await (const found of provider.list(this.#prefix + pattern)) {
        const status = this.#prefix === "" ? found : { ...found, relativeKey: found.key.slice(this.#prefix.length) };
        // A star in the prefix is no wildcard.
        const isOurs =
          status.key.startsWith(this.#prefix) && fitsPattern(pattern, status.key.slice(this.#prefix.length));
        if (isOurs && !isReceipt(status) && !isMark(status)) yield statusWithJson(status);
      }
    } catch (error) {
      throw asLockError(error);
    }
  }

  async forceRelease(key: string, options: ForceReleaseOptions): Promise<ForceReleaseResult> {
    const { backendTimeout } = this.#defaults;
    const result = await forceRelease(this.#coordinator, this.#wholeKey(key), options, backendTimeout);
    if (result.ended.length > 0) return result;
    const holders = await this.#holdersOfWholeKey(key);
    if (holders.length === 0) return result;
    // A token identifies its hold. With `any`, the caller may mean a key that begins with the prefix once more.
    if (options.any === undefined) {
      const listed = await forceRelease(this.#coordinator, key, options, backendTimeout);
      return { ended: listed.ended, certain: listed.certain && result.certain };
    }
    this.#coordinator.emitter.warn(prefixTwice("forceRelease", this.#prefix, key));
    return { ended: [], certain: false };
  }

  on<Name extends LockEventName>(name: Name, listener: LockListener<Name>): () => void {
    return this.#coordinator.emitter.on(name, listener);
  }

  async close(options: CloseOptions = {}): Promise<void> {
    checkFields("options", options, ["grace"]);
    const grace = checkDuration("grace", options.grace ?? 0, 0);
    if (this.#closing) void this.#coordinator.endHolds(grace);
    else if (this.#closeProvider) this.#closing = this.#close(grace, this.#closeProvider);
    await this.#closing;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // It cuts no grace short that somebody else has given.
    await (this.#closing ?? this.close());
  }

  async #close(grace: number, closeProvider: () => Promise<void>): Promise<void> {
    await this.#coordinator.close(grace, Math.min(this.#defaults.backendTimeout, closeTimeout));
    await keepProcessAlive(closeProvider());
  }

  #acquire(key: string, options?: AcquireOptions, held?: readonly LockHandle[]): Promise<LockHandle> {
    // Only a single try is refused.
    return this.#coordinator.acquire(this.#request(key, options), held) as Promise<LockHandle>;
  }

  #request(key: string, options: AcquireOptions = {}, once = false): LockRequest {
    return checkLockRequest(this.#wholeKey(key), options, this.#defaults, once);
  }

  #holdersOfWholeKey(key: string): Promise<LockStatus["holders"]> {
    return holdersOfWholeKey(this.#coordinator.provider, this.#prefix, key, this.#defaults.backendTimeout);
  }

  #wholeKey(key: unknown): string {
    return prefixedKey(this.#prefix, key);
  }
}

function statusWithJson(status: LockStatus): LockStatus {
  return withJson({ ...status, holders: status.holders.map(withJson) });
}

async function runAndRelease<Result>(lock: LockHandle, task: Task<Result>): Promise<Result> {
  try {
    // Others of this process may have kept it from running since the lock was granted.
    const over = lock.hold.keepAlive.loss();
    if (over) throw new LockLostError(lock.key, "was lost before its task began", { cause: over });
    const result = await runInSection(lock, () => task(lock));
    const cause = lock.hold.keepAlive.loss();
    if (cause) throw new LockLostError(lock.key, "was lost before its task returned", { cause, result });
    return result;
  } finally {
    await runOutside(() => awaitConfirmation(lock.release()));
  }
}
