import type { HolderStatus } from "../../contract/lock-status.js";
import { waitNoteKeyOf, waitNoteTag } from "../../contract/mark-key.js";
import type { HoldCapacity } from "../../contract/provider.js";
import { checkText } from "../../contract/text.js";
import { monotonicNow } from "../../time/clock.js";
import { delay } from "../../time/delay.js";
import { HelperLock, type HelperOptions } from "../holds/helper-lock.js";
import type { Hold } from "../holds/hold.js";
import type { Waiter } from "../waiting/waiter.js";

/** A wait counts only after ten seconds, so the note of a crashed process is gone before a later wait can meet it. */
const leaseMs = 9_000;
/**
 * A session outlasts a crash for longer than that. So a note without a lease is retaken between any two searches, and
 * counts only if its token has changed. The time is random, so that a reader does not keep hitting the gap.
 */
const retakeDelayMs = (): number => 2_000 + 1_000 * Math.random();

/** What a blocked holder waits for. */
export interface Waits {
  /** The `limit` with which it holds its own key. */
  readonly limit: number;
  readonly wanted: readonly (readonly [key: string, limit: number])[];
  readonly isRetaken?: boolean;
}

type StoredNote = [limit: number, isRetaken: boolean, ...steps: [drop: number, text: string, limit: number][]];

export function waitsOf(hold: Hold, waiters: readonly Waiter[]): Waits {
  // Of several calls for one key, the one with the largest limit goes on first.
  const wanted = new Map<string, number>();
  for (const { request } of waiters) wanted.set(request.key, Math.max(request.limit, wanted.get(request.key) ?? 1));
  return { limit: hold.request.limit, wanted: [...wanted] };
}

/**
 * Writes each wanted key as the number of characters to drop from the held key, and the text to append. A reader whose
 * provider adds another part of the prefix would otherwise follow the wrong key.
 */
function labelOf(heldKey: string, { limit, wanted }: Waits, isRetaken: boolean): string {
  const steps = wanted.map(([key, keyLimit]) => {
    let shared = 0;
    while (shared < key.length && key[shared] === heldKey[shared]) shared += 1;
    return [heldKey.length - shared, key.slice(shared), keyLimit];
  });
  return checkText("owner", waitNoteTag + JSON.stringify([limit, isRetaken, ...steps]));
}

/** Throws unless the label is a complete note whose keys this process can name. */
export function parseNote(heldKey: string, label: string): Waits {
  const [limit, isRetaken, ...steps] = JSON.parse(label.slice(waitNoteTag.length)) as StoredNote;
  const isValid = steps.every(([drop, text, most]) => drop <= heldKey.length && typeof text === "string" && most >= 1);
  if (!isValid || steps.length === 0) throw new SyntaxError(`Not a note: ${label}`);
  const wanted = steps.map(([drop, text, most]) => [heldKey.slice(0, heldKey.length - drop) + text, most] as const);
  return { limit, wanted, isRetaken };
}

/** A helper lock that tells other processes what the task of a hold waits for. */
export class WaitNote {
  /** The hold as `inspect` shows it to other processes. */
  readonly listed: HolderStatus;
  readonly #hold: Hold;
  readonly #options: HelperOptions;
  readonly #pool: Pool | undefined;
  readonly #withdrawal = new AbortController();
  #lock: HelperLock | undefined;
  #isBeingRetaken = false;

  /** Throws if the waits do not fit into a note. */
  constructor(hold: Hold, listed: HolderStatus, waits: Waits) {
    const { key, keepAlive, request } = hold;
    this.listed = listed;
    this.#hold = hold;
    this.#pool = poolOf(hold);
    this.#options = {
      key: waitNoteKeyOf(key, listed.fencingToken),
      owner: labelOf(key, waits, !keepAlive.leased),
      // Another ttl could need a session of its own.
      ttl: keepAlive.leased ? leaseMs : request.ttl,
      backendTimeout: request.backendTimeout,
    };
  }

  /** False if a note could take the connection that the application's next call needs. */
  static hasRoom(hold: Hold): boolean {
    const pool = poolOf(hold);
    return pool === undefined || pool.calls + pool.notes.size + 1 < pool.most;
  }

  /** Counts a call, or the hold that it becomes, until the returned function is called. Notes make room for it. */
  static countCall(capacity: HoldCapacity): () => void {
    const pool = poolFor(capacity);
    pool.calls += 1;
    for (const note of pool.notes) if (pool.calls + pool.notes.size >= pool.most) note.withdraw();
    return () => {
      pool.calls -= 1;
    };
  }

  get isPublished(): boolean {
    return this.#isBeingRetaken || this.#lock?.isHeld === true;
  }

  /** Never rejects. The next search replaces a note that could not be taken. */
  async publish(): Promise<void> {
    const { signal } = this.#withdrawal;
    try {
      signal.throwIfAborted();
      this.#pool?.notes.add(this);
      this.#lock = new HelperLock(this.#hold.context, this.#options);
      const isGranted = await this.#lock.tryAcquire(monotonicNow() + this.#options.backendTimeout);
      if (!isGranted || signal.aborted) return this.withdraw();
      this.#lock.keepAlive();
      if (!this.#hold.keepAlive.leased) void this.#retake(this.#lock);
    } catch {
      this.withdraw();
    }
  }

  async #retake(lock: HelperLock): Promise<void> {
    const { signal } = this.#withdrawal;
    await delay(retakeDelayMs(), { background: true, signal });
    if (signal.aborted) return;
    this.#isBeingRetaken = true;
    await lock.release();
    await this.publish();
    this.#isBeingRetaken = false;
  }

  withdraw(): void {
    this.#withdrawal.abort();
    this.#pool?.notes.delete(this);
    void this.#lock?.release();
    this.#lock = undefined;
  }
}

/** The use of a backend on which each lock occupies a connection. Several `Locks` can share it. */
interface Pool extends HoldCapacity {
  calls: number;
  readonly notes: Set<WaitNote>;
}

const pools = new WeakMap<HoldCapacity, Pool>();

function poolFor(capacity: HoldCapacity): Pool {
  return pools.getOrInsertComputed(capacity, ({ most }) => ({ most, calls: 0, notes: new Set() }));
}

function poolOf({ context, key }: Hold): Pool | undefined {
  const capacity = context.provider.capacityFor?.(key);
  return capacity && poolFor(capacity);
}
