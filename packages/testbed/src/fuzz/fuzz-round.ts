import { setTimeout as sleep } from "node:timers/promises";
import { type AcquireOptions, createLocks, type Lock, type Locks } from "@dlock/core";
import type { FuzzSubject } from "./fuzz-subject.js";
import { HoldRegister } from "./hold-register.js";
import { PendingCalls, HangError } from "./pending-calls.js";
import type { NamedMangle } from "./random-mangle.js";
import { SpoiledLink } from "./spoiled-link.js";

/** How far a call may overrun its timeout on a busy machine before it counts as hung. */
const slack = 3_000;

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
  readonly #sound: readonly Locks[];
  readonly #way: NamedMangle;
  readonly #connection: number;
  readonly #calls = new PendingCalls();
  readonly #register = new HoldRegister();
  readonly #times: RoundTimes;
  readonly #name = crypto.randomUUID().slice(0, 8);
  #grantCount = 0;
  #replyBytes = 0;

  /** `healthy` holds two `Locks` instances that use the same `times` over undisturbed connections. */
  constructor(subject: FuzzSubject, times: RoundTimes, sound: readonly Locks[], way: NamedMangle, connection: number) {
    this.#subject = subject;
    this.#sound = sound;
    this.#way = way;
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
    const link = await SpoiledLink.start(port, this.#way.mangle, { host, connection: this.#connection });
    const provider = await this.#subject.open(link.port);
    const locks = await createLocks(provider, this.#times);
    try {
      await this.#contend(locks);
      await this.#recover(locks);
    } finally {
      this.#replyBytes = link.answered;
      try {
        await this.#calls.within(backendTimeout + 5_000 + slack, "close", locks.close());
        await this.#calls.within(5_000 + slack, "close of the provider", provider.close?.() ?? Promise.resolve());
      } finally {
        await link.close();
      }
    }
    // The server drops the claims of a closed client when its connection closes or the ttl expires.
    await this.#takesSound("contended");
    await this.#takesSound("tried");
    if (this.#register.wrong.length > 0) throw new Error(this.#register.wrong.join("; "));
  }

  /** Runs every kind of call concurrently. */
  async #contend(locks: Locks): Promise<void> {
    const [first, second] = this.#sound as readonly [Locks, Locks];
    const wait = { waitTimeout: 1.5 * this.#times.backendTimeout };
    const mayFail = async (work: Promise<unknown>): Promise<void> => {
      try {
        await work;
      } catch (error) {
        if (error instanceof HangError || !isLockError(error)) throw error;
      }
    };
    await settleAll([
      mayFail(this.#section(locks, "contended", wait)),
      mayFail(this.#section(locks, "contended", wait)),
      mayFail(this.#section(first, "contended", { waitTimeout: 30_000 }, true)),
      mayFail(this.#section(second, "contended", { waitTimeout: 30_000 }, true)),
      mayFail(this.#section(locks, "tried", undefined)),
      mayFail(this.#calls.within(10_000 + slack, "inspect", locks.inspect(this.#key("contended")))),
    ]);
  }

  /** Checks that the provider drops the corrupted connection and acquires a lock on a new one. */
  #recover(locks: Locks): Promise<void> {
    return this.#untilTaken(locks, "recovered", 12 * this.#times.backendTimeout, false);
  }

  /** Checks that a healthy client can acquire the lock. It retries, because even it can time out on a busy machine. */
  #takesSound(what: string): Promise<void> {
    const [first] = this.#sound as readonly [Locks];
    return this.#untilTaken(first, what, 4 * this.#times.ttl + slack, true);
  }

  async #untilTaken(locks: Locks, what: string, timeout: number, isSound: boolean): Promise<void> {
    const end = performance.now() + timeout;
    for (;;) {
      try {
        return await this.#section(locks, what, { waitTimeout: 2 * this.#times.backendTimeout }, isSound);
      } catch (error) {
        if (error instanceof HangError || performance.now() > end) throw error;
        await sleep(20);
      }
    }
  }

  /** Acquires, extends and releases the lock. It waits for the lock only if `options` is given. */
  async #section(locks: Locks, what: string, options: AcquireOptions | undefined, isSound = false): Promise<void> {
    const key = this.#key(what);
    const { backendTimeout } = this.#times;
    const who = isSound ? "healthy" : "faulty";
    const limit = Math.max(options?.waitTimeout ?? 0, backendTimeout) + slack;
    const call = options ? locks.acquire(key, options) : locks.tryAcquire(key);
    // The limit includes some slack, so that a late grant is still received and released.
    const lock = await this.#calls.within(limit, `${who} ${options ? "acquire" : "tryAcquire"} ${key}`, call);
    if (lock === undefined) return;
    if (!isSound) this.#grantCount += 1;
    const counts = isSound || this.#way.truthful;
    if (counts) this.#register.enter(lock);
    try {
      await sleep(10);
      await this.#extend(lock, who);
      await sleep(20);
    } finally {
      if (counts) this.#register.leave(lock);
      await this.#calls.within(backendTimeout + 5_000 + slack, `${who} release ${key}`, lock.release());
    }
  }

  async #extend(lock: Lock, who: string): Promise<void> {
    try {
      await this.#calls.within(this.#times.backendTimeout + slack, `${who} extend ${lock.key}`, lock.extend());
    } catch (error) {
      if (error instanceof HangError || !isLockError(error)) throw error;
    }
  }

  #key(what: string): string {
    return `${what} ${this.#name}`;
  }
}

/** Returns true for the errors that `Locks` may throw. */
function isLockError(error: unknown): boolean {
  return error instanceof Error && "code" in error && String(error.code).startsWith("LOCK_");
}

/** Waits for every promise to settle, and then rejects with the first error. */
async function settleAll(works: readonly Promise<unknown>[]): Promise<void> {
  const results = await Promise.allSettled(works);
  for (const result of results) if (result.status === "rejected") throw result.reason;
}
