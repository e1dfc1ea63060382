import type { Signal } from "@dlock/core";
import { Batch, type ClaimRequest, DeadlineTimer, hadNoEffect, monotonicNow } from "@dlock/core/adapter";
import { acquire, release } from "./changes.js";
import { groupForWrites, idsOf } from "./key-groups.js";
import type { LockStore, Miss, Outcome, Step } from "./lock-store.js";
import { emptyQueue, type QueueView, soleHolderView } from "./queue-view.js";
import { type QueueHeads, type SharedAttempts, throwAsUnknown } from "./shared-attempts.js";

interface Attempt {
  readonly request: ClaimRequest;
  readonly deadline: number;
  /** True if the claim cannot have an entry yet, and the lock is not known to be taken. */
  readonly mayAssumeFree: boolean;
  /** Aborts when the claim is released. The attempt is then dropped unless it has been sent. */
  readonly released: Signal;
}

interface QueuedAttempt extends Attempt {
  readonly resolve: (view: QueueView | Promise<QueueView>) => void;
}

/** Consecutive attempts with the same options, which the server decides in one pass over the queue. */
interface AttemptGroup extends Step {
  readonly attempts: readonly QueuedAttempt[];
}

interface Release {
  readonly id: string;
  readonly resolve: (done: Promise<Miss | undefined>) => void;
}

/** The writes of one key that have not been sent yet. */
interface Line {
  readonly key: string;
  attempts: QueuedAttempt[];
  readonly releases: Release[];
  /** The number of writes without a reply. */
  inFlight: number;
  /** Delays the next write. Attempts wait as well, because they must not overtake a release. */
  pause?: Promise<void> | undefined;
}

/** A longer write is likely to lose a conflict with another process. */
const maxAttemptsPerWrite = 100;
/** A write that takes longer may be on a dead connection, so the next one stops waiting for it. */
const maxWaitMs = 500;
/** A wrong guess that a lock is free costs a round trip, so after contention this many attempts do not guess. */
const cautiousAttempts = 20;

/**
 * Sends one write at a time for the attempts and releases of each key, because the server aborts and repeats concurrent
 * writes to a document. Those that have arrived in the meantime share the next write, as do the releases and the
 * first attempts of different keys.
 */
export class WriteQueue {
  readonly #store: LockStore;
  readonly #sharedAttempts: SharedAttempts;
  /** A key is listed while it has a write that is due or awaited. */
  readonly #lines = new Map<string, Line>();
  readonly #due = new Batch<Line>((lines) => this.#send(lines), Infinity);
  #cautiousAttemptsLeft = 0;

  constructor(store: LockStore, sharedAttempts: SharedAttempts) {
    this.#store = store;
    this.#sharedAttempts = sharedAttempts;
  }

  /** Resolves with the claim's view of the queue after its attempt. */
  attempt(attempt: Attempt): Promise<QueueView> {
    return new Promise((resolve) => {
      this.#lineOf(attempt.request.key).attempts.push({ ...attempt, resolve });
    });
  }

  /** Removes the claim's hold or its position in the queue. `pause` delays that, and must not reject. */
  release(key: string, id: string, pause?: Promise<void>): Promise<Miss | undefined> {
    return new Promise((resolve) => {
      const line = this.#lineOf(key);
      line.releases.push({ id, resolve });
      if (pause !== undefined) line.pause = pause;
    });
  }

  #lineOf(key: string): Line {
    const existing = this.#lines.get(key);
    if (existing !== undefined) return existing;
    const line: Line = { key, attempts: [], releases: [], inFlight: 0 };
    this.#lines.set(key, line);
    this.#due.add(line);
    return line;
  }

  #send(lines: readonly Line[]): void {
    const releasesByKey = new Map<string, readonly Release[]>();
    for (const line of lines) dropReleasedAttempts(line);
    const sharedWrites = this.#sharedAttempts.send(lines.filter(mayShareWrite).flatMap(({ attempts }) => attempts));
    for (const line of lines) {
      if (line.pause !== undefined) void this.#resumeAfterPause(line);
      else if (line.attempts.length > 0) this.#sendAttempts(line, sharedWrites.get(line.key));
      else if (line.releases.length > 0) releasesByKey.set(line.key, line.releases.splice(0));
      else this.#lines.delete(line.key);
    }
    for (const write of groupForWrites(releasesByKey)) {
      const done = this.#store.releaseAll(idsOf(write));
      for (const { id, resolve } of [...write.values()].flat()) resolve(done.then((missing) => missing(id)));
      const waiting = [...write.keys()].map((key) => this.#lineOf(key));
      this.#continueAfter(done, waiting);
    }
  }

  /** Drops a pause that was requested in the meantime, or the releases of a busy key could delay it without end. */
  async #resumeAfterPause(line: Line): Promise<void> {
    await line.pause;
    line.pause = undefined;
    this.#due.add(line);
  }

  #sendAttempts(line: Line, sharedWrite: Promise<QueueHeads> | undefined): void {
    const releases = line.releases.splice(0);
    const attempts = line.attempts.splice(0, maxAttemptsPerWrite);
    const groups = groupAttempts(attempts);
    // A write can wait long for a connection, and would then only delay the releases behind it.
    const isAbandoned = (): boolean => releases.length === 0 && attempts.every(({ released }) => released.aborted);
    const written = this.#write(line.key, releases, groups, isAbandoned, sharedWrite);
    const done = written.catch((error: unknown): Outcome<QueueView> => {
      if (hadNoEffect(error) && isAbandoned()) return () => emptyQueue;
      throw error;
    });
    // This write returns the queue as it is afterwards, which does not show whether the holds were still there.
    for (const { resolve } of releases) resolve(done.then(() => undefined));
    for (const group of groups) {
      const view = done.then((outcome) => outcome(group));
      for (const { resolve } of group.attempts) resolve(view);
    }
    this.#continueAfter(done, [line]);
  }

  async #write(
    key: string,
    releases: readonly Release[],
    groups: readonly AttemptGroup[],
    isAbandoned: () => boolean,
    sharedWrite: Promise<QueueHeads> | undefined,
  ): Promise<Outcome<QueueView>> {
    const attempts = groups.flatMap((group) => group.attempts);
    const [first] = attempts;
    const isAlone = attempts.length === 1 && releases.length === 0;
    if (first !== undefined && sharedWrite !== undefined) {
      const hold = (await sharedWrite).get(first.request.id);
      if (hold?.token !== undefined) return () => soleHolderView(hold);
    } else if (isAlone && first?.mayAssumeFree && first.request.join && this.#cautiousAttemptsLeft === 0) {
      const view = await this.#store.acquireFree(first.request, first.deadline, isAbandoned);
      if (view !== undefined) return () => view;
    }
    // The releases go first, so that the same write can pass the lock on.
    const releaseSteps = releases.length === 0 ? [] : [{ change: release(releases.map(({ id }) => id)) }];
    const ids = attempts.map(({ request }) => request.id);
    const upserted = this.#store.upsert(key, [...releaseSteps, ...groups], ids, isAbandoned);
    const outcome = await (sharedWrite === undefined ? upserted : upserted.catch(throwAsUnknown));
    return (step) => {
      const view = outcome(step);
      this.#cautiousAttemptsLeft = view.length > 1 ? cautiousAttempts : Math.max(0, this.#cautiousAttemptsLeft - 1);
      return view;
    };
  }

  #continueAfter(write: Promise<unknown>, lines: readonly Line[]): void {
    let hasContinued = false;
    const proceed = (): void => {
      if (hasContinued) return;
      hasContinued = true;
      for (const line of lines) this.#due.add(line);
    };
    const timer = new DeadlineTimer(proceed, { background: true });
    // The wait doubles with each overdue write, because more of them would only slow an overloaded server down.
    timer.set(monotonicNow() + maxWaitMs * 2 ** Math.min(...lines.map(({ inFlight }) => inFlight)));
    for (const line of lines) line.inFlight += 1;
    const onSettled = (): void => {
      timer.clear();
      for (const line of lines) line.inFlight -= 1;
      proceed();
    };
    write.then(onSettled, onSettled);
  }
}

function mayShareWrite({ attempts, releases, pause }: Line): boolean {
  const isAlone = attempts.length === 1 && releases.length === 0 && pause === undefined;
  return isAlone && attempts.every(({ mayAssumeFree }) => mayAssumeFree);
}

function groupAttempts(attempts: readonly QueuedAttempt[]): readonly AttemptGroup[] {
  const runs: [QueuedAttempt, ...QueuedAttempt[]][] = [];
  for (const attempt of attempts) {
    const run = runs.at(-1);
    if (run !== undefined && canFollow(run[0], attempt)) run.push(attempt);
    else runs.push([attempt]);
  }
  return runs.map(([first, ...others]) => ({
    attempts: [first, ...others],
    change: acquire([first.request, ...others.map(({ request }) => request)]),
    deadline: first.deadline,
  }));
}

/** A group has the deadline of its first attempt, which may cost the others a tenth of their time at most. */
function canFollow(first: Attempt, next: Attempt): boolean {
  const lostMs = next.deadline - first.deadline;
  const hasSimilarDeadline = lostMs >= 0 && lostMs <= (next.deadline - monotonicNow()) / 10;
  const options = ["mode", "limit", "ttl", "join"] as const;
  return hasSimilarDeadline && options.every((option) => first.request[option] === next.request[option]);
}

function dropReleasedAttempts(line: Line): void {
  for (const { released, resolve } of line.attempts) {
    if (released.aborted) resolve(emptyQueue);
  }
  line.attempts = line.attempts.filter(({ released }) => !released.aborted);
}
