import { messageOf } from "../../errors/masked.js";
import { warnOn } from "../../locks/scope.js";
import { monotonicNow } from "../../time/clock.js";
import type { Context } from "./context.js";

/** Reports one kind of problem at most once in each `ttl`, because the problem may recur at every `retry`. */
export class ThrottledWarning {
  readonly #context: Context;
  #silentUntil = Number.NEGATIVE_INFINITY;

  constructor(context: Context) {
    this.#context = context;
  }

  /** `problem` continues a sentence that begins with the call's name. */
  emit(problem: string, error?: unknown): void {
    const { locks, name, settings, stop } = this.#context;
    if (stop.aborted || monotonicNow() < this.#silentUntil) return;
    this.#silentUntil = monotonicNow() + settings.lease;
    const message = `leadEach("${name}") ${problem}${error === undefined ? "." : `: ${messageOf(error)}`}`;
    warnOn(locks, { code: "STEPPED_DOWN", message, key: name, error });
  }
}
