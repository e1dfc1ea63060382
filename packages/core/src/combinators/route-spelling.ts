import { matchesPattern } from "../contract/key-pattern.js";
import type { LockProvider } from "../contract/provider.js";
import { Notices } from "./notices.js";
import { PatternIndex } from "./pattern-index.js";

const nonAscii = /[^\0-\x7f]/;

/**
 * Warns when a key misses its route only because of Unicode normalization: `é` can be one code point or two, for
 * example.
 */
export class RouteSpelling {
  readonly notices: Notices = new Notices();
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
    this.notices.emit({
      code: "ROUTE_SPELLING",
      key,
      message: `${found} Call normalize() on keys and routes in all processes.`,
    });
  }
}
