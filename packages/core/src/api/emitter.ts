// Imported rather than global, because fake timers in a test may have replaced the global function.
import { setImmediate } from "node:timers";
import { inspect } from "node:util";
import { checkObject, checkOneOf } from "../contract/check.js";
import type { ProviderNotice } from "../contract/provider.js";
import { LockConfigError } from "../errors/config-error.js";
import { helpUrl } from "../errors/help-url.js";
import { isError } from "../errors/thrown-values.js";
import { masked } from "../errors/masked.js";
import { maskedText } from "../errors/masked-text.js";
import { printable } from "../errors/display-value.js";
import type { LockEventName, LockEvents, LockListener, LockListeners } from "./events.js";
import { warnProcess } from "./process-warning.js";
import { severityOf } from "./severity.js";
import { withJson } from "./with-json.js";

/**
 * The key of a listener that observes warnings but does not count as handling them, so a warning without another
 * listener is still printed. As a symbol, it also cannot replace the application's own listener in
 * `{ warning, ...telemetry(options) }`.
 */
export const observeWarning: unique symbol = Symbol.for("dlock.observeWarning");
export type ObservingListeners = LockListeners & { readonly [observeWarning]?: LockListener<"warning"> | undefined };

/**
 * Dispatches the events of one `Locks`. A listener that throws only causes a process warning, so that it cannot break
 * the critical section that it observes.
 */
export class Emitter {
  readonly #listeners: { readonly [Name in LockEventName]: Set<LockListener<LockEventName>> } = {
    contended: new Set(),
    acquired: new Set(),
    abandoned: new Set(),
    renewed: new Set(),
    renewFailed: new Set(),
    lost: new Set(),
    released: new Set(),
    releaseFailed: new Set(),
    backendFailed: new Set(),
    tickEnded: new Set(),
    warning: new Set(),
  };

  /** Returns the warning to emit for the error of a task, if any. */
  explainTaskFailure: ((error: unknown, key: string) => ProviderNotice | undefined) | undefined;
  readonly #observeWarning: LockListener<"warning"> | undefined;

  constructor(listeners: ObservingListeners = {}) {
    checkObject("on", listeners, "an object of listeners");
    this.#observeWarning = listeners[observeWarning];
    // Also check every known event name, because `Object.keys` misses the methods of a class instance.
    for (const name of new Set([...Object.keys(listeners), ...Object.keys(this.#listeners)]) as Set<LockEventName>) {
      const listener: unknown = listeners[name];
      if (listener === undefined) continue;
      this.on(
        name,
        (typeof listener === "function" ? listener.bind(listeners) : listener) as LockListener<typeof name>,
      );
    }
  }

  on<Name extends LockEventName>(name: Name, listener: LockListener<Name>): () => void {
    checkOneOf("event", name, Object.keys(this.#listeners));
    if (typeof listener !== "function") throw new LockConfigError(`on ${name}`, listener, "a function");
    const listeners = this.#listeners[name];
    // Each registration gets its own wrapper, so a function that was added twice can be removed one registration at a
    // time.
    const entry = (event: LockEvents[LockEventName]) => listener(event as LockEvents[Name]);
    listeners.add(entry);
    return () => listeners.delete(entry);
  }

  hasListeners(name: LockEventName): boolean {
    return this.#listeners[name].size > 0;
  }

  emit<Name extends LockEventName>(name: Name, event: LockEvents[Name]): void {
    if (!this.hasListeners(name)) return;
    const redacted = withJson(withoutSecrets(event));
    // Iterate over a copy: a listener that is added during this event should only receive later events.
    const listeners = [...this.#listeners[name]];
    for (const listener of listeners) callListener(listener, redacted);
  }

  /**
   * Emits a `warning` event with a link to the documentation of its code. Falls back to a process warning if the event
   * has no listener.
   */
  warn(notice: ProviderNotice): void {
    const warning = { ...notice, severity: severityOf(notice), helpUrl: notice.helpUrl ?? helpUrl(notice.code) };
    if (this.#observeWarning !== undefined) callListener(this.#observeWarning, warning);
    if (this.hasListeners("warning")) return this.emit("warning", warning);
    // Wait one turn of the event loop: the caller may add a listener right after `createLocks` resolves.
    setImmediate(() => {
      if (this.hasListeners("warning")) this.emit("warning", warning);
      else warnProcess(withoutSecrets(warning));
    });
  }

  taskFailed(error: unknown, key: string): void {
    const notice = this.explainTaskFailure?.(error, key);
    if (notice !== undefined) this.warn(notice);
  }
}

/** Masks credentials. Third-party providers pass driver messages through, and listeners write them to logs. */
function withoutSecrets<Event extends LockEvents[LockEventName]>(event: Event): Event {
  const redacted = "error" in event ? { ...event, error: masked(event.error) } : event;
  return "message" in redacted
    ? { ...redacted, message: printable(maskedText(redacted.message, redacted.key)) }
    : redacted;
}

/** Calls a listener and reports its failure as a process warning. Never throws. */
export function callListener<Event>(listener: (event: Event) => void, event: Event): void {
  try {
    // The listener may be an async function, even though its type says that it returns nothing.
    Promise.resolve(listener(event)).catch(warn);
  } catch (error) {
    warn(error);
  }
}

function warn(error: unknown): void {
  // Pass a string, because `emitWarning` rejects errors from another realm, such as those that Jest creates.
  process.emitWarning(`a listener of dlock failed: ${isError(error) ? error.stack : inspect(error)}`);
}
