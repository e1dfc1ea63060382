import { warnProcess } from "../api/process-warning.js";
import { matchesPattern } from "../contract/key-pattern.js";
import type { LockProvider, ProviderContext } from "../contract/provider.js";
import { helpUrl } from "../errors/help-url.js";
import { delegatesOf } from "./combined-guarantees.js";
import { PatternIndex } from "./pattern-index.js";

const nonAscii = /[^\0-\x7f]/;
const spellings = new WeakMap<LockProvider, RouteSpelling>();

/**
 * Warns when a key misses its route only because of Unicode normalization: `é` can be one code point or two, for
 * example.
 */
export class RouteSpelling {
  readonly contexts: Set<ProviderContext> = new Set();
  readonly #table: ReadonlyMap<string, LockProvider>;
  readonly #byNormalForm = new Map<string, string[]>();
  /** `undefined` if all patterns are ASCII, so that those routes pay nothing for the check. */
  readonly #index: PatternIndex | undefined;
  readonly #reported = new Set<string>();

  constructor(table: ReadonlyMap<string, LockProvider>) {
    this.#table = table;
    if (![...table.keys()].some((pattern) => nonAscii.test(pattern))) return;
    for (const pattern of table.keys()) {
      const normal = pattern.normalize();
      this.#byNormalForm.set(normal, [...(this.#byNormalForm.get(normal) ?? []), pattern]);
    }
    this.#index = new PatternIndex([...this.#byNormalForm.keys()]);
  }

  /** Registers this checker under the routing provider, so that `listenToRoutes` can find it. */
  attachTo(provider: LockProvider): void {
    spellings.set(provider, this);
  }

  /** Checks a key that was routed to `chosen`. Warns at most once per route. */
  check(key: string, chosen: LockProvider | undefined): void {
    const normal = this.#index?.mostSpecific(key.normalize());
    if (normal === undefined || this.#reported.has(normal)) return;
    const missed = this.#byNormalForm
      .get(normal)
      ?.find((pattern) => this.#table.get(pattern) !== chosen && !matchesPattern(pattern, key));
    if (missed === undefined) return;
    this.#reported.add(normal);
    const found = `The key "${key}" misses the route "${missed}" only because of Unicode normalisation, and is not sent to its backend.`;
    const notice = {
      code: "ROUTE_SPELLING",
      key,
      message: `${found} Call normalize() on keys and routes in all processes.`,
    };
    for (const context of this.contexts) context.emit(notice);
    if (this.contexts.size === 0) warnProcess({ ...notice, helpUrl: helpUrl(notice.code) });
  }
}

/**
 * Forwards the warnings of a routing provider, and of any nested in it, to `context`. Returns a function that
 * unsubscribes.
 */
export function listenToRoutes(provider: LockProvider, context: ProviderContext): () => void {
  const contexts = spellings.get(provider)?.contexts;
  contexts?.add(context);
  const stops = delegatesOf(provider).map((member) => listenToRoutes(member, context));
  return () => {
    contexts?.delete(context);
    for (const stop of stops) stop();
  };
}
