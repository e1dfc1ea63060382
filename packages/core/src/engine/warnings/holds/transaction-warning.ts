import type { Emitter } from "../../../api/emitter.js";
import type { LockRequest } from "../../../api/lock-request.js";
import { withoutIds } from "../../../api/process-warning.js";
import { type AmbientLibrary, findAmbientLibraries } from "./ambient-transactions.js";

/**
 * The most warnings that one `Locks` emits. There is one for each key pattern, and keys that contain names instead of
 * ids have any number of patterns. Those must not use up the process's limit for critical warnings of all kinds.
 */
const maxWarnings = 10;

const watches = new WeakMap<Emitter, TransactionWatch>();

/**
 * Warns if the caller, which is about to release its lock, runs inside a `@Transactional()` method. The next holder
 * would read the rows as they were before that transaction, and overwrite its changes.
 */
export function warnIfInTransaction(request: LockRequest, emitter: Emitter): void {
  if (!request.warnInTransaction) return;
  let watch = watches.get(emitter);
  if (watch === undefined) {
    watch = new TransactionWatch();
    watches.set(emitter, watch);
  }
  watch.checkRelease(request.key, emitter);
}

/** Checks the releases of one `Locks`, and warns once for each key pattern. */
class TransactionWatch {
  readonly #warnedPatterns = new Set<string>();
  #libraries: readonly AmbientLibrary[] = [];
  #releaseCount = 0;
  #nextSearchCount = 1;

  checkRelease(key: string, emitter: Emitter): void {
    this.#releaseCount += 1;
    // A library may be loaded late, but a search reads the path of every module. So it backs off exponentially.
    if (this.#releaseCount === this.#nextSearchCount) {
      this.#libraries = findAmbientLibraries();
      this.#nextSearchCount *= 2;
    }
    const library = this.#libraries.find((candidate) => candidate.isInTransaction());
    if (library === undefined) return;
    const pattern = withoutIds(key);
    if (this.#warnedPatterns.has(pattern) || this.#warnedPatterns.size >= maxWarnings) return;
    this.#warnedPatterns.add(pattern);
    const message = `"${key}" is being released inside an open transaction of ${library.name}, so the next holder can read stale rows and lose an update. Take the lock outside the outermost @Transactional() method, or use lockInTransaction. If the lock protects nothing in that transaction, pass { warnInTransaction: false }.`;
    emitter.warn({ code: "RELEASED_BEFORE_COMMIT", message, key });
  }
}
