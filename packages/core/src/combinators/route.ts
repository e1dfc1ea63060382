import type { LockStatus } from "../contract/lock-status.js";
import { withoutGateTag, withoutMarkTag } from "../contract/mark-key.js";
import type { LockProvider } from "../contract/provider.js";
import { checkCount } from "../contract/check.js";
import { checkText } from "../contract/text.js";
import { LockConfigError } from "../errors/errors.js";
import { checkProvider, choosing, combinedGuarantees } from "./combined-guarantees.js";
import { PatternIndex } from "./pattern-index.js";
import { RouteSpelling } from "./route-spelling.js";

export const mostRoutes = 100_000;

/** The providers among which `route` chooses. */
export interface RouteTable {
  /** Providers by key pattern. `*` stands for any number of characters, also none. */
  readonly routes: { readonly [pattern: string]: LockProvider };
  /** The provider of all keys that fit no pattern. Without it such a key is refused with `LockConfigError`. */
  readonly default?: LockProvider | undefined;
}

/**
 * Returns a provider that sends each key to one of several providers: the one with the most specific pattern that fits.
 * All processes need the same routes, otherwise two of them can hold the same lock at two backends. Closing it closes
 * none of the given providers. Throws `LockConfigError`.
 */
export function route({ routes, default: fallback }: RouteTable): LockProvider {
  checkCount("routes", Object.keys(routes).length, mostRoutes);
  const table = new Map(
    Object.entries(routes).map(([pattern, provider]) => [checkPattern(pattern), checkProvider(pattern, provider)]),
  );
  const patterns = [...table.keys()];
  const index = new PatternIndex(patterns);
  const spelling = new RouteSpelling(table);
  const all = [...new Set([...table.values(), ...(fallback ? [checkProvider("default", fallback)] : [])])];
  const find = (key: string): LockProvider => {
    const pattern = index.mostSpecific(withoutMarkTag(withoutGateTag(key)));
    const provider = pattern === undefined ? fallback : table.get(pattern);
    spelling.check(key, provider);
    if (provider) return provider;
    throw new LockConfigError("key", key, `a key that fits one of the routes ${patterns.join(", ")}`, key);
  };
  const ask = <Name extends "inspect" | "forceRelease" | "revoke" | "evict">(
    name: Name,
    key: string,
  ): NonNullable<LockProvider[Name]> => {
    const provider = find(key);
    const method = provider[name];
    if (!method) throw new LockConfigError(name, key, "a key whose backend can do that", key);
    return method.bind(provider) as NonNullable<LockProvider[Name]>; // the same function
  };
  const offers = (member: keyof LockProvider): boolean => all.some((provider) => provider[member] !== undefined);
  const provider: LockProvider = {
    guarantees: combinedGuarantees(all.map(({ guarantees }) => guarantees)),
    capacityFor: (key) => find(key).capacityFor?.(key),
    claim: (request) => find(request.key).claim(request),
    ...(offers("inspect") && { inspect: async (key, options) => ask("inspect", key)(key, options) }),
    ...(offers("forceRelease") && { forceRelease: async (key: string) => ask("forceRelease", key)(key) }),
    ...(offers("revoke") && { revoke: async (key, token) => ask("revoke", key)(key, token) }),
    ...(offers("evict") && { evict: async (key, token) => ask("evict", key)(key, token) }),
    ...(offers("list") && {
      async *list(pattern: string) {
        for (const provider of all) {
          // A backend may also have locks under keys that are sent to another one.
          const isOurs = ({ key }: LockStatus) => (table.get(index.mostSpecific(key) ?? "") ?? fallback) === provider;
          for await (const status of provider.list?.(pattern) ?? []) if (isOurs(status)) yield status;
        }
      },
    }),
    async connect() {
      await Promise.all(all.map(async (provider) => provider.connect?.()));
    },
  };
  spelling.attachTo(provider);
  return choosing(provider, all);
}

/** Throws `LockConfigError` if the text is not a pattern. */
function checkPattern(pattern: string): string {
  if (pattern !== "" && !pattern.includes("**")) return checkText("routes", pattern);
  throw new LockConfigError("routes", pattern, "a key, in which each * stands for any run of characters");
}
