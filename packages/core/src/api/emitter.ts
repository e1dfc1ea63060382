// Not the global one, which tests may have stopped.
import { setImmediate } from "node:timers";
import { inspect } from "node:util";
import { checkObject, checkOneOf } from "../contract/check.js";
import type { ProviderNotice } from "../contract/provider.js";
import { LockConfigError } from "../errors/errors.js";
import { helpUrl } from "../errors/help-url.js";
import { isError } from "../errors/is-error.js";
import { masked } from "../errors/masked.js";
import { maskedText } from "../errors/masked-text.js";
import { printable } from "../errors/printable.js";
import type { LockEventName, LockEvents, LockListener, LockListeners } from "./events.js";
import { warnProcess } from "./process-warning.js";
import { withJson } from "./with-json.js";

/**
 * Calls the listeners of one `Locks`. A listener that fails causes a process warning: it must not end the section that
 * it listens to.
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

  constructor(listeners: LockListeners = {}) {
    checkObject("on", listeners, "an object of listeners");
    // Members of a class are no entries of the object.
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
    // A wrapper of its own, so that the same function added twice is removed once.
    const entry = (event: LockEvents[LockEventName]) => listener(event as LockEvents[Name]);
    listeners.add(entry);
    return () => listeners.delete(entry);
  }

  /** True if somebody listens for events of this name. */
  hears(name: LockEventName): boolean {
    return this.#listeners[name].size > 0;
  }

  emit<Name extends LockEventName>(name: Name, event: LockEvents[Name]): void {
    if (!this.hears(name)) return;
    const shown = withJson(withoutSecrets(event));
    // A listener may add others, which are for the next event.
    const listeners = [...this.#listeners[name]];
    for (const listener of listeners) tell(listener, shown);
  }

  /** Emits a `warning`, with the address of the text about its code. Tells it as a process warning if nobody listens for it. */
  warn(notice: ProviderNotice): void {
    const warning = { ...notice, helpUrl: notice.helpUrl ?? helpUrl(notice.code) };
    if (this.hears("warning")) return this.emit("warning", warning);
    // The caller who gets the locks now may add a listener at once.
    setImmediate(() => this.hears("warning") || warnProcess(withoutSecrets(warning)));
  }
}

/** Hides credentials: providers of third parties report the words of drivers, and listeners write them into logs. */
function withoutSecrets<Event extends LockEvents[LockEventName]>(event: Event): Event {
  const shown = "error" in event ? { ...event, error: masked(event.error) } : event;
  return "message" in shown ? { ...shown, message: printable(maskedText(shown.message, shown.key)) } : shown;
}

/** Calls a listener. Never throws, also when the listener does. */
export function tell<Event>(listener: (event: Event) => void, event: Event): void {
  try {
    // A listener may be an async function, although its type says otherwise.
    Promise.resolve(listener(event)).catch(warn);
  } catch (error) {
    warn(error);
  }
}

function warn(error: unknown): void {
  // As text: `emitWarning` does not accept an error of another realm, as Jest makes them.
  process.emitWarning(`a listener of dlock failed: ${isError(error) ? error.stack : inspect(error)}`);
}
