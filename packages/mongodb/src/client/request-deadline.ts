import { defaultBackendTimeout, monotonicNow } from "@dlock/core/adapter";
import type { DatabaseSource } from "./database-source.js";

/** A lookup that never ends must not keep a request waiting for ever. */
const maxLookupDelayMs = 30_000;

/**
 * The time by which a request ends. A request to a silent primary has to end even if its caller would wait longer, so
 * that a retry finds the new one. That fixed limit excludes the slow DNS lookups before the request is sent.
 */
export class RequestDeadline {
  readonly #callerDeadline: number;
  readonly #source: DatabaseSource;
  readonly #startedAt = monotonicNow();
  readonly #earlierDelayMs: number;
  #finalDeadline: number | undefined;

  constructor(callerDeadline: number, source: DatabaseSource) {
    this.#callerDeadline = callerDeadline;
    this.#source = source;
    this.#earlierDelayMs = source.lookupDelayMs ?? 0;
  }

  get at(): number {
    if (this.#finalDeadline !== undefined) return this.#finalDeadline;
    const delayMs = Math.min((this.#source.lookupDelayMs ?? 0) - this.#earlierDelayMs, maxLookupDelayMs);
    return Math.min(this.#callerDeadline, this.#startedAt + defaultBackendTimeout + delayMs);
  }

  recordSent(): void {
    this.#finalDeadline = this.at;
  }
}
