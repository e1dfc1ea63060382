import { setTimeout as sleep } from "node:timers/promises";
import { type AcquireOptions, createLocks, type Lock, type Locks } from "@dlock/core";
import type { FuzzSubject } from "./fuzz-subject.js";
import { HoldRegister } from "./hold-register.js";
import { PendingCalls, HangError } from "./pending-calls.js";
import type { NamedMangle } from "./random-mangle.js";
import { CorruptingLink } from "./corrupting-link.js";

/** How far a call may overrun its timeout on a busy machine before it counts as hung. */
const slackMs = 3_000;

/** The lock options of a round, in milliseconds. */
export interface RoundTimes {
  readonly ttl: number;
  readonly backendTimeout: number;
}

/** Scales the times by `pace`, which is 1 on an idle machine and higher when the server replies more slowly. */
export const roundTimes = ({ ttl = 800 }: FuzzSubject, pace: number): RoundTimes => ({
  ttl: ttl * pace,
  backendTimeout: 1_000 * pace,
});

/**
 * One fuzz round. It opens a provider behind a link that corrupts replies, and checks the properties that `fuzz` lists.
 */
export class Round {
  readonly #subject: FuzzSubject;
  readonly #healthy: readonly Locks[];
  readonly #fault: NamedMangle;
  readonly #connection: number;
  readonly #calls = new PendingCalls();
  readonly #register = new HoldRegister();
  readonly #times: RoundTimes;
  readonly #keySuffix = crypto.randomUUID().slice(0, 8);
  #grantCount = 0;
  #replyBytes = 0;

  /** `healthy` holds two `Locks` instances that use the same `times` over undisturbed connections. */
  constructor(
    subject: FuzzSubject,
    times: RoundTimes,
    healthy: readonly Locks[],
    fault: NamedMangle,
    connection: number,
  ) {
    this.#subject = subject;
    this.#healthy = healthy;
    this.#fault = fault;
    this.#connection = connection;
    this.#times = times;
  }

  /** The number of locks acquired through the faulty link. */
  get granted(): number {
    return this.#grantCount;
  }

  /** The number of bytes that the server sent on the corrupted connection. */
  get replyBytes(): number {
    return this.#replyBytes;
  }
  async run(): Promise<void> {
    const { host, port } = this.#subject.server;
    const { backendTimeout } = this.#times;
    const link = await CorruptingLink.start(port, this.#fault.mangle, { host, connection: this.#connection });
    const provider = await this.#subject.open(link.port);
    const locks = await createLocks(provider, this.#times);
    try {
      await this.#contend(locks);
      await this.#recover(locks);
    } finally {
      this.#replyBytes = link.answered;
      try {
        await this.#calls.within(backendTimeout + 5_000 + slackMs, "close", locks.close());
        await this.#calls.within(5_000 + slackMs, "close of the provider", provider.close?.() ?? Promise.resolve());
      } finally {
        await link.close();
      }
    }
    // The server drops the claims of a closed client when its connection closes or the ttl expires.
    await this.#acquireHealthy("contended");
    await this.#acquireHealthy("tried");
    if (this.#register.violations.length > 0) throw new Error(this.#register.violations.join("; "));
  }

  /** Runs every kind of call concurrently. */
  async #contend(locks: Locks): Promise<void> {
    const [first, second] = this.#healthy as readonly [Locks, Locks];
    const wait = { waitTimeout: 1.5 * this.#times.backendTimeout };
    const ignoreLockErrors = async (work: Promise<unknown>): Promise<void> => {
      try {
        await work;
      } catch (error) {
        if (error instanceof HangError || !isLockError(error)) throw error;
      }
    };
    await settleAll([
      ignoreLockErrors(this.#section(locks, "contended", wait)),
      ignoreLockErrors(this.#section(locks, "contended", wait)),
      ignoreLockErrors(this.#section(first, "contended", { waitTimeout: 30_000 }, true)),
      ignoreLockErrors(this.#section(second, "contended", { waitTimeout: 30_000 }, true)),
      ignoreLockErrors(this.#section(locks, "tried", undefined)),
      ignoreLockErrors(this.#calls.within(10_000 + slackMs, "inspect", locks.inspect(this.#key("contended")))),
    ]);
  }

  /** Checks that the provider drops the corrupted connection and acquires a lock on a new one. */
  #recover(locks: Locks): Promise<void> {
    return this.#retrySection(locks, "recovered", 12 * this.#times.backendTimeout, false);
  }

  /** Checks that a healthy client can acquire the lock. It retries, because even it can time out on a busy machine. */
  #acquireHealthy(keyName: string): Promise<void> {
    const [first] = this.#healthy as readonly [Locks];
    return this.#retrySection(first, keyName, 4 * this.#times.ttl + slackMs, true);
  }

  async #retrySection(locks: Locks, keyName: string, timeoutMs: number, isHealthy: boolean): Promise<void> {
    const deadline = performance.now() + timeoutMs;
    for (;;) {
      try {
        return await this.#section(locks, keyName, { waitTimeout: 2 * this.#times.backendTimeout }, isHealthy);
      } catch (error) {
        if (error instanceof HangError || performance.now() > deadline) throw error;
        await sleep(20);
      }
    }
  }

  /** Acquires, extends and releases the lock. It waits for the lock only if `options` is given. */
  async #section(locks: Locks, keyName: string, options: AcquireOptions | undefined, isHealthy = false): Promise<void> {
    const key = this.#key(keyName);
    const { backendTimeout } = this.#times;
    const client = isHealthy ? "healthy" : "faulty";
    const timeoutMs = Math.max(options?.waitTimeout ?? 0, backendTimeout) + slackMs;
    const call = options ? locks.acquire(key, options) : locks.tryAcquire(key);
    // The limit includes some slack, so that a late grant is still received and released.
    const lock = await this.#calls.within(timeoutMs, `${client} ${options ? "acquire" : "tryAcquire"} ${key}`, call);
    if (lock === undefined) return;
    if (!isHealthy) this.#grantCount += 1;
    const isChecked = isHealthy || this.#fault.preservesBytes;
    if (isChecked) this.#register.enter(lock);
    try {
      await sleep(10);
      await this.#extend(lock, client);
      await sleep(20);
    } finally {
      if (isChecked) this.#register.leave(lock);
      await this.#calls.within(backendTimeout + 5_000 + slackMs, `${client} release ${key}`, lock.release());
    }
  }

  async #extend(lock: Lock, client: string): Promise<void> {
    try {
      await this.#calls.within(this.#times.backendTimeout + slackMs, `${client} extend ${lock.key}`, lock.extend());
    } catch (error) {
      if (error instanceof HangError || !isLockError(error)) throw error;
    }
  }

  #key(keyName: string): string {
    return `${keyName} ${this.#keySuffix}`;
  }
}

/** Returns true for the errors that `Locks` may throw. */
function isLockError(error: unknown): boolean {
  return error instanceof Error && "code" in error && String(error.code).startsWith("LOCK_");
}

/** Waits for every promise to settle, and then rejects with the first error. */
async function settleAll(promises: readonly Promise<unknown>[]): Promise<void> {
  const results = await Promise.allSettled(promises);
  for (const result of results) if (result.status === "rejected") throw result.reason;
}
