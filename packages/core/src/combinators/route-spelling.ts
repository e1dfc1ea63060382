import { warnProcess } from "../api/process-warning.js";
import { fitsPattern } from "../contract/key-pattern.js";
import type { LockProvider, ProviderContext } from "../contract/provider.js";
import { helpUrl } from "../errors/help-url.js";
import { choicesOf } from "./combined-guarantees.js";
import { PatternIndex } from "./pattern-index.js";

const nonAscii = /[^\0-\x7f]/;
const spellings = new WeakMap<LockProvider, RouteSpelling>();

/** Warns of a key that misses its route only because the two encode a character differently, such as `é` as one code point and as two. */
export class RouteSpelling {
  readonly contexts: Set<ProviderContext> = new Set();
  readonly #table: ReadonlyMap<string, LockProvider>;
  readonly #byNormalForm = new Map<string, string[]>();
  /** Left out if all patterns are ASCII, so that such routes cost nothing more. */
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

  /** Lets `listenToRoutes` find these routes by their provider. */
  attachTo(provider: LockProvider): void {
    spellings.set(provider, this);
  }

  /** `chosen` is the provider that the key is sent to. Warns once for each route. */
  check(key: string, chosen: LockProvider | undefined): void {
    const normal = this.#index?.mostSpecific(key.normalize());
    if (normal === undefined || this.#reported.has(normal)) return;
    const missed = this.#byNormalForm
      .get(normal)
      ?.find((pattern) => this.#table.get(pattern) !== chosen && !fitsPattern(pattern, key));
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

/** Sends the warnings of the routes in a provider to `context`. Returns the function that stops that. */
export function listenToRoutes(provider: LockProvider, context: ProviderContext): () => void {
  const contexts = spellings.get(provider)?.contexts.add(context);
  const stops = choicesOf(provider).map((member) => listenToRoutes(member, context));
  return () => {
    contexts?.delete(context);
    for (const stop of stops) stop();
  };
}
