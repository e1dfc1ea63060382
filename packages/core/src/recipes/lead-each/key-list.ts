import { LockConfigError } from "../../errors/config-error.js";
import { delay, settledWithin } from "../../time/delay.js";
import { onAbort } from "../../time/on-abort.js";
import type { Context } from "./context.js";
import { ThrottledWarning } from "./throttled-warning.js";

/** Reads the option `keys` after each `retry`, and reports each change of its valid keys. */
export class KeyList {
  readonly #context: Context;
  readonly #onChange: (keys: ReadonlySet<string>) => void;
  readonly #unreadable: ThrottledWarning;
  readonly #invalid: ThrottledWarning;
  readonly #firstList = Promise.withResolvers<void>();
  #keys: ReadonlySet<string> | undefined;
  /** The number of the read that has produced `#keys`. */
  #acceptedRead = 0;

  constructor(context: Context, onChange: (keys: ReadonlySet<string>) => void) {
    this.#context = context;
    this.#onChange = onChange;
    this.#unreadable = new ThrottledWarning(context);
    this.#invalid = new ThrottledWarning(context);
  }

  /** Resolves when it has reported the first list, or when the call stops. Only the stop ends the reading. */
  start(): Promise<void> {
    onAbort(this.#context.stop, this.#firstList.resolve);
    void this.#readLoop();
    return this.#firstList.promise;
  }

  async #readLoop(): Promise<void> {
    const { settings, stop } = this.#context;
    for (let number = 1; !stop.aborted; number++) {
      // A query on a dead connection may never end, so the list must not depend on it for longer than this.
      const hasEnded = await settledWithin(settings.lease, [this.#read(number)], { signal: stop });
      if (!hasEnded) this.#warnUnreadable(`keys() has not answered within ${settings.lease} ms`);
      await delay(settings.retry, { background: false, signal: stop });
    }
  }

  async #read(number: number): Promise<void> {
    const { keys, stop } = this.#context;
    try {
      const entries = checkList(typeof keys === "function" ? await keys() : keys);
      // A slow read still counts, unless a later one has overtaken it.
      if (stop.aborted || number < this.#acceptedRead) return;
      this.#accept(this.#validKeys(entries));
      this.#acceptedRead = number;
    } catch (error) {
      this.#warnUnreadable("keys() failed", error);
    }
  }

  #validKeys(entries: Iterable<unknown>): ReadonlySet<string> {
    const valid = new Set<string>();
    let invalidCount = 0;
    let firstError: unknown;
    for (const entry of entries) {
      const isKnown = typeof entry === "string" && this.#keys?.has(entry) === true;
      try {
        valid.add(isKnown ? entry : this.#context.checkKey(entry));
      } catch (error) {
        invalidCount += 1;
        firstError ??= error;
      }
    }
    if (invalidCount > 0) this.#invalid.emit(`skips ${invalidCount} of its keys`, firstError);
    return valid;
  }

  #accept(keys: ReadonlySet<string>): void {
    if (this.#keys?.size === keys.size && this.#keys.isSubsetOf(keys)) return;
    this.#keys = keys;
    this.#onChange(keys);
    this.#firstList.resolve();
  }

  #warnUnreadable(cause: string, error?: unknown): void {
    const effect = this.#keys === undefined ? "leads nothing yet" : "keeps its last list of keys";
    this.#unreadable.emit(`${effect}, because ${cause}`, error);
  }
}

/** A string is iterable too, but its characters are not the keys that the caller means. */
function checkList(list: unknown): Iterable<unknown> {
  if (typeof list === "object" && list !== null && Symbol.iterator in list) return list as Iterable<unknown>;
  throw new LockConfigError("the result of keys()", list, "an array or another iterable of strings");
}
