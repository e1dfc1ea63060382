import { withoutGateTag, withoutMarkTag, withoutWaitNoteTag } from "../contract/mark-key.js";
import { type LockProvider, reportsWaiters } from "../contract/provider.js";
import { checkCount } from "../contract/check.js";
import { checkText } from "../contract/text.js";
import { LockConfigError } from "../errors/config-error.js";
import { checkProvider, combinedGuarantees } from "./combined-guarantees.js";
import { PatternIndex } from "./pattern-index.js";
import { Notices } from "./notices.js";
import { describeWrapper } from "./wrapper.js";

export const maxRoutes = 100_000;

/** The argument of `route`. */
export interface RouteTable {
  /** Maps key patterns to providers. `*` matches zero or more characters, and a key includes its prefix. */
  readonly routes: { readonly [pattern: string]: LockProvider };
  /** The provider for keys that match no pattern. Without it, such keys are rejected with `LockConfigError`. */
  readonly default?: LockProvider | undefined;
}

/**
 * Returns a provider that sends each key to the provider with the most specific matching pattern. All processes must
 * use the same routes, or two of them can hold the same lock on different backends.
 *
 * Closing the returned provider closes none of the providers in the table. Throws `LockConfigError`.
 *
 * @example
 * ```ts
 * import { createLocks } from "@dlock/core";
 * import { route } from "@dlock/core/combinators";
 *
 * const locks = await createLocks(route({ routes: { "payment:*": zookeeper }, default: redis }));
 * ```
 */
export function route({ routes, default: fallback }: RouteTable): LockProvider {
  checkCount("routes", Object.keys(routes).length, maxRoutes);
  const table = new Map(
    Object.entries(routes).map(([pattern, provider]) => [checkPattern(pattern), checkProvider(pattern, provider)]),
  );
  const patterns = [...table.keys()];
  const index = new PatternIndex(patterns);
  const all = [...new Set([...table.values(), ...(fallback ? [checkProvider("default", fallback)] : [])])];
  const memberFor = (key: string): LockProvider | undefined => table.get(index.mostSpecific(key) ?? "") ?? fallback;
  const lookUp = (key: string): LockProvider | undefined =>
    memberFor(withoutMarkTag(withoutGateTag(withoutWaitNoteTag(key))));
  const find = (key: string): LockProvider => {
    const provider = lookUp(key);
    if (provider) return provider;
    throw new LockConfigError("key", key, `a key that fits one of the routes ${patterns.join(", ")}`, key);
  };
  const methodFor = <Name extends "inspect" | "forceRelease" | "revoke" | "evict">(
    name: Name,
    key: string,
  ): NonNullable<LockProvider[Name]> => {
    const provider = find(key);
    const method = provider[name];
    if (!method) throw new LockConfigError(name, key, "a key whose backend supports this method", key);
    return method.bind(provider) as NonNullable<LockProvider[Name]>; // Binding does not change the signature.
  };
  const supports = (member: keyof LockProvider): boolean => all.some((provider) => provider[member] !== undefined);
  const provider: LockProvider = {
    guarantees: combinedGuarantees(all.map(({ guarantees }) => guarantees)),
    capacityFor: (key) => find(key).capacityFor?.(key),
    backendFor(key) {
      // A wrapper that changes keys may forward this method as it is, so a key without a route is no error here.
      const target = lookUp(key);
      return target?.backendFor?.(key) ?? target ?? provider;
    },
    maxInFlightFor: (key) => lookUp(key)?.maxInFlightFor?.(key),
    reportsWaiters: (key, limit) => reportsWaiters(find(key), key, limit),
    claim: (request) => find(request.key).claim(request),
    ...(supports("inspect") && { inspect: async (key, options) => methodFor("inspect", key)(key, options) }),
    ...(supports("forceRelease") && { forceRelease: async (key: string) => methodFor("forceRelease", key)(key) }),
    ...(supports("revoke") && { revoke: async (key, token) => methodFor("revoke", key)(key, token) }),
    ...(supports("evict") && { evict: async (key, token) => methodFor("evict", key)(key, token) }),
    ...(supports("list") && {
      async *list(pattern: string) {
        for (const provider of all) {
          // A backend may also contain keys that are routed elsewhere. Those are not this provider's locks.
          for await (const status of provider.list?.(pattern) ?? []) {
            if (memberFor(status.key) === provider) yield status;
          }
        }
      },
    }),
    async connect() {
      await Promise.all(all.map(async (provider) => provider.connect?.()));
    },
  };
  new Notices().attachTo(provider, all);
  return describeWrapper(provider, { members: all, routes: { patterns, memberFor, requireMemberFor: find } });
}

/** Throws `LockConfigError` if the string is not a valid pattern. */
function checkPattern(pattern: string): string {
  if (pattern !== "" && !pattern.includes("**")) return checkText("routes", pattern);
  throw new LockConfigError("routes", pattern, "a key, in which each * stands for any run of characters");
}
