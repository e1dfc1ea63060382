import type { Fault, FaultSite } from "../faults/fault.js";
import type { BackendEntry } from "../workers/backend-entry.js";

/** The servers of a run, and the faults that they can have. */
export interface Environment extends FaultSite {
  readonly name: string;
  /** For each worker, the configuration entry of the backend, with the address of the worker's own link. */
  readonly entries: readonly BackendEntry[];
  /** The values of the option `driver` that workers can have; default: there is one driver. */
  readonly drivers?: readonly string[];
  /** The configuration entry of the backend, without a link. */
  readonly directEntry: BackendEntry;
  /** Time in ms on which the length of holds and faults is based; default: the ttl. */
  readonly timeScale?: number;
  /** The callers of one process hand a lock on among themselves so many times; default: they do not. */
  readonly localHandoffs?: number;
  /** If true, workers pass each exclusive lock through a ticket before they use it. */
  readonly usesTickets?: boolean;
  /** Time in ms from the first wait of a process until its claims are sure to get a place in the queue; default: 0. */
  readonly untilListening?: number;
  /** True if waiters are not served in order here, whatever the guarantees of this build say. */
  readonly unordered?: true;
  /** Time in ms after the end of a fault within which every key must be available again, unless it is held for so long. */
  readonly recovery: number;
  /** Time in ms for which a dead waiter may delay the waiters behind it. */
  readonly deadWaiter: number;
  /** Time in ms for which the store may show a waiter that died; default: the ttl. */
  readonly placeTtl?: number;
  /** The faults of this backend. Faults of processes and links exist in every environment. */
  readonly faults: readonly Fault[];
  /** Names of the faults that are injected here, as far as they exist; default: all. */
  readonly only?: readonly string[];
  /** The cells that `--nemesis each` runs here; default: one without faults, and one for each fault. */
  readonly cells?: readonly string[];
  /** Resolves when the servers serve. */
  settle?(): Promise<void>;
  /** Resolves with what is left in the store though nobody holds a lock, and with connections of clients that are gone. */
  residue(): Promise<readonly string[]>;
  census(): Promise<Census>;
  stop(): Promise<void>;
}

/** What the servers have at one moment. */
export interface Census {
  readonly connections: number;
  /** Number of keys, rows or nodes, without those that stay by design for the next tokens. */
  readonly stored: number;
}

/** Starts the servers of an environment for a number of workers. Faults of the clock exist only with `clock`, which makes servers slower. */
export type OpenEnvironment = (workers: number, clock: boolean) => Promise<Environment>;

/**
 * Returns the same environment with fewer cells, for a setup that differs from another one in one setting. Paused and killed workers and the
 * faults in `more` have a cell each. One further cell has each kind of fault once.
 */
export function asVariant(open: OpenEnvironment, ...more: readonly string[]): OpenEnvironment {
  const cells = ["none", "holder-paused", "holder-killed", "waiter-killed", ...more, "all"];
  return async (workers, clock) => ({ ...(await open(workers, clock)), cells });
}

/** Returns the same environment for workers that hand locks on inside their processes. */
export function withHandoffs(open: OpenEnvironment): OpenEnvironment {
  return async (workers, clock) => {
    const environment = await open(workers, clock);
    return { ...environment, name: `${environment.name}-handoff`, localHandoffs: 5 };
  };
}

/** Returns the same environment for workers that turn their locks into tickets, and resume each ticket twice. */
export function withTickets(open: OpenEnvironment): OpenEnvironment {
  return async (workers, clock) => {
    const environment = await open(workers, clock);
    return { ...environment, name: `${environment.name}-tickets`, usesTickets: true };
  };
}

/** Returns the same environment with further options in every entry. `variant` is added to its name. */
export function withOptions(open: OpenEnvironment, variant: string, options: object): OpenEnvironment {
  return async (workers, clock) => {
    const { name, entries, directEntry, ...rest } = await open(workers, clock);
    const changed = (entry: BackendEntry): BackendEntry => ({ ...entry, ...options });
    return { ...rest, name: `${name}-${variant}`, entries: entries.map(changed), directEntry: changed(directEntry) };
  };
}

/** Returns the same environment with workers that have its drivers in turn, so that each driver meets each fault and each other driver. */
export function withAllDrivers(environment: Environment): Environment {
  const { drivers, entries } = environment;
  if (!drivers) return environment;
  const mixed = entries.map((entry, n) => (entry.url ? { ...entry, driver: drivers[n % drivers.length] } : entry));
  return { ...environment, entries: mixed };
}
