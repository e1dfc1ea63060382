import { warnProcess } from "../api/process-warning.js";
import type { LockProvider, ProviderContext, ProviderNotice } from "../contract/provider.js";
import { helpUrl } from "../errors/help-url.js";
import { delegatesOf } from "./combined-guarantees.js";

/** Keyed by the provider's `guarantees` object, which a copy such as `{ ...quorum(members), close }` still has. */
const listeners = new WeakMap<LockProvider["guarantees"], Set<ProviderContext>>();

/** Delivers a combinator's warnings to each `Locks` that uses it. A combinator is created before any of them. */
export class Notices {
  readonly #contexts = new Set<ProviderContext>();

  attachTo(provider: LockProvider): void {
    listeners.set(provider.guarantees, this.#contexts);
  }

  readonly emit = (notice: ProviderNotice): void => {
    for (const context of this.#contexts) context.emit(notice);
    if (this.#contexts.size === 0) warnProcess({ ...notice, helpUrl: helpUrl(notice.code) });
  };
}

/** Forwards the warnings of a combinator, and of any nested in it, to `context`. Returns a function that unsubscribes. */
export function listenToNotices(provider: LockProvider, context: ProviderContext): () => void {
  const contexts = listeners.get(provider.guarantees);
  contexts?.add(context);
  const stops = delegatesOf(provider).map((member) => listenToNotices(member, context));
  return () => {
    contexts?.delete(context);
    for (const stop of stops) stop();
  };
}
