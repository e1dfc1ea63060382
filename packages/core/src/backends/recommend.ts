import type { Guarantees } from "../contract/guarantees.js";
import { type Requirements, type Shortfall, shortfalls } from "../contract/requirements.js";
import { costOf } from "./adapters.js";
import { type BackendSource, isProvider, withBackends } from "./backend.js";
import { knownBackends } from "./known-backends.js";

/** One backend and its guarantees. */
export interface Candidate {
  /** The name in the configuration, or the name of a kind of backend. */
  readonly name: string;
  readonly guarantees: Guarantees;
}

/** The backends that `recommend` compared. */
export interface Recommendation {
  /** The backends that give the required guarantees, the fastest first. */
  readonly fitting: readonly Candidate[];
  /** The backends that do not, and where they fall short. */
  readonly others: readonly (Candidate & { readonly shortfalls: readonly Shortfall[] })[];
}

/**
 * Compares the backends of a configuration with the required guarantees; without a configuration all kinds of backends
 * that dlock knows. Connects to none of them. Rejects with `LockConfigError`.
 */
export async function recommend(requirements: Requirements, where?: BackendSource): Promise<Recommendation> {
  const candidates = where === undefined ? knownBackends : await guaranteesOf(where);
  const judged = candidates.map((candidate) => ({
    ...candidate,
    shortfalls: shortfalls(candidate.guarantees, requirements),
  }));
  return {
    fitting: judged
      .filter((each) => each.shortfalls.length === 0)
      .map(({ name, guarantees }) => ({ name, guarantees })),
    others: judged.filter((each) => each.shortfalls.length > 0),
  };
}

/** Looks at every backend that `where` names, also those without a route or that fall short of their own requirements. */
async function guaranteesOf(where: BackendSource): Promise<readonly Candidate[]> {
  if (isProvider(where)) return [{ name: "where", guarantees: where.guarantees }];
  return withBackends(where, { emit: () => {} }, false, async (configured) => {
    const { backends } = configured.config;
    const found: Candidate[] = [];
    for (const name of Object.keys(backends)) {
      found.push({ name, guarantees: (await configured.named(name)).guarantees });
    }
    await configured.close();
    // `Infinity - Infinity` is no number, which counts as equal here.
    return found.toSorted((one, other) => costOf(one.name, backends) - costOf(other.name, backends));
  });
}
