import { warnProcess } from "../api/process-warning.js";
import type { LockProvider, ProviderNotice } from "../contract/provider.js";
import { helpUrl } from "../errors/help-url.js";
import { maskedText } from "../errors/masked-text.js";

type Listener = (notice: ProviderNotice) => void;

/** Bounds the memory of a provider that is used without `createLocks`. */
const maxUndelivered = 20;
/** An application's wrapper may not forward `subscribeToNotices`, but it usually has the same `guarantees` object. */
const byGuarantees = new WeakMap<LockProvider["guarantees"], LockProvider["subscribeToNotices"]>();

/**
 * Delivers a provider's notices to each `Locks` that uses it. While there is none, it reports them as process warnings
 * and keeps them for the next one, because many are emitted only on the first connection.
 */
export class Notices {
  readonly #listeners = new Set<Listener>();
  readonly #undelivered: ProviderNotice[] = [];

  /**
   * Adds `subscribeToNotices` to the provider, and returns it. Subscribers also receive the notices of `members`. Give
   * each provider its own `guarantees` object, because a provider with the same one counts as its wrapper.
   */
  attachTo<Provider extends LockProvider>(provider: Provider, members: readonly LockProvider[] = []): Provider {
    const sources = members.map(noticeSourceOf);
    const subscribeToNotices = (listener: Listener): (() => void) => {
      this.#listeners.add(listener);
      for (const notice of this.#undelivered.splice(0)) listener(notice);
      const stops = sources.map((subscribe) => subscribe?.(listener));
      return () => {
        this.#listeners.delete(listener);
        for (const stop of stops) stop?.();
      };
    };
    byGuarantees.set(provider.guarantees, subscribeToNotices);
    return Object.assign(provider, { subscribeToNotices });
  }

  /** Reports a notice. You can pass this function on without binding it. */
  readonly emit = (notice: ProviderNotice): void => {
    if (this.#listeners.size > 0) {
      for (const listener of this.#listeners) listener(notice);
      return;
    }
    const { code, message, key } = notice;
    warnProcess({ ...notice, message: maskedText(message, key), helpUrl: notice.helpUrl ?? helpUrl(code) });
    // A quorum repeats its warning for as long as it is true.
    if (code !== "MEMBER_DOWN" && this.#undelivered.length < maxUndelivered) this.#undelivered.push(notice);
  };
}

export function noticeSourceOf(provider: LockProvider): LockProvider["subscribeToNotices"] {
  return provider.subscribeToNotices?.bind(provider) ?? byGuarantees.get(provider.guarantees);
}
