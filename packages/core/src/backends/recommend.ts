import type { Guarantees } from "../contract/guarantees.js";
import { type Requirements, type Shortfall, shortfalls } from "../contract/requirements.js";
import { rankOf } from "./adapters.js";
import { type BackendSource, isProvider, withBackends } from "./backend.js";
import { knownBackends } from "./known-backends.js";

/** One backend and its guarantees. */
export interface Candidate {
  /** The backend's name in the configuration, or a kind of backend such as `redis+quorum`. */
  readonly name: string;
  /** What `locks.guarantees` would report on this backend. */
  readonly guarantees: Guarantees;
}

/** The backends that `recommend` compared. */
export interface Recommendation {
  /** The backends that provide the required guarantees. */
  readonly fitting: readonly Candidate[];
  /** The remaining backends, each with the requirements that it does not meet. */
  readonly others: readonly (Candidate & {
    /** One entry for each requirement that the backend does not meet. */
    readonly shortfalls: readonly Shortfall[];
  })[];
}

/**
 * Finds the backends that provide the required guarantees, without connecting to any. Compares the backends that
 * `where` configures or, without `where`, every kind of backend that dlock supports. Rejects with `LockConfigError`.
 *
 * @example
 * ```ts
 * import { recommend } from "@dlock/core";
 *
 * const { fitting } = await recommend({ order: "fifo" });
 * console.log(fitting.map(({ name }) => name));
 * ```
 */
export async function recommend(requirements: Requirements, where?: BackendSource): Promise<Recommendation> {
  const candidates = where === undefined ? knownBackends : await guaranteesOf(where);
  const evaluated = candidates.map(({ name, guarantees }) => ({
    name,
    guarantees,
    shortfalls: shortfalls(guarantees, requirements),
  }));
  return {
    fitting: evaluated
      .filter((candidate) => candidate.shortfalls.length === 0)
      .map(({ name, guarantees }) => ({ name, guarantees })),
    others: evaluated.filter((candidate) => candidate.shortfalls.length > 0),
  };
}

/**
 * Collects the guarantees of every backend in `where`, including those that no route uses or that fail their own
 * `require` option.
 */
async function guaranteesOf(where: BackendSource): Promise<readonly Candidate[]> {
  if (isProvider(where)) return [{ name: "where", guarantees: where.guarantees }];
  return withBackends(where, { emit: () => {} }, false, async (configured) => {
    const { backends } = configured.config;
    const found: Candidate[] = [];
    for (const name of Object.keys(backends)) {
      found.push({ name, guarantees: (await configured.openNamed(name)).guarantees });
    }
    await configured.close();
    // For two third-party backends this is `Infinity - Infinity`, or NaN, which `toSorted` treats as equal.
    return found.toSorted((a, b) => rankOf(a.name, backends) - rankOf(b.name, backends));
  });
}
