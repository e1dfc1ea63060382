import type { Feature } from "../contract/features.js";
import type { LockProvider } from "../contract/provider.js";
import { type Requirements, shortfalls } from "../contract/requirements.js";
import { LockConfigError } from "../errors/config-error.js";
import { knownBackends } from "./known-backends.js";
import { hasRoutes, missingFeatures } from "./missing-features.js";

/** What a weak guarantee means in practice. */
const limits: Readonly<Record<string, string>> = {
  "exclusion process": "excludes only the callers of one process",
  "exclusion host": "excludes only the processes of one machine",
  "exclusion server": "lets a single server grant a lock",
  "failover may-forget": "may forget a lock in a failover",
  "failover none": "has no failover",
  "alive session": "ends a lock with its session",
  "alive connection": "ends a lock with its connection",
  "order none": "may serve waiters out of order",
};

/** Throws `LockConfigError` if the backend guarantees too little. */
export function checkRequirements(provider: LockProvider, requirements: Requirements): void {
  const [shortfall] = shortfalls(provider.guarantees, requirements);
  if (shortfall === undefined) return;
  const { guarantee, required, given } = shortfall;
  const backend = hasRoutes(provider) ? "one of the routed backends" : "this backend";
  const limit = limits[`${guarantee} ${given}`] ?? `has ${guarantee}: "${given}"`;
  const advice = suggest(({ guarantees }) => shortfalls(guarantees, requirements).length === 0);
  const message = `You require ${guarantee}: "${required}", but ${backend} ${limit}. ${advice}`;
  throw new LockConfigError({ field: `require.${guarantee}`, value: required, accepted: given, message });
}

/** Throws `LockConfigError` if the backend, which the message calls `name`, is known to lack one of the features. */
export function checkFeatures(provider: LockProvider, name: string, uses: readonly Feature[]): void {
  if (uses.length === 0) return;
  const missing = missingFeatures(provider).filter((feature) => uses.includes(feature));
  if (missing.length === 0) return;
  const advice = suggest(({ lacks }) => !uses.some((feature) => lacks.includes(feature)));
  const message = `This application uses "${missing.join('" and "')}", which it cannot get from ${name}. ${advice}`;
  throw new LockConfigError({ field: "uses", value: missing[0], accepted: "a feature of this backend", message });
}

/** Lists the built-in backends that qualify. A server's variants are named only if some of them do not. */
function suggest(qualifies: (backend: (typeof knownBackends)[number]) => boolean): string {
  const schemes = new Set(knownBackends.map(({ name }) => name.replace(/ .*/, "")));
  schemes.delete("memory");
  const names = [...schemes].flatMap((scheme) => {
    const all = knownBackends.filter(({ name }) => name === scheme || name.startsWith(`${scheme} `));
    const variants = all.filter(qualifies).map(({ name }) => name.slice(scheme.length + 1));
    if (variants.length === 0) return [];
    return variants.length === all.length ? scheme : `${scheme} (${variants.join(" or ")})`;
  });
  if (names.length === 0) return "No built-in backend qualifies, so ask for less.";
  return `Use one of these, with its default options: ${names.join(", ")}.`;
}
