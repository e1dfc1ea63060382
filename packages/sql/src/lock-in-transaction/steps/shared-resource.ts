import type { TransactionWait } from "./lock-attempts.js";
import type { TransactionRunner } from "../../executors/transaction-runner.js";
import type { SweepRest } from "../../lock/leases/sweep.js";
import { databaseState, type OpenResource } from "./state.js";

/** How long a resource keeps its connections after its last use. */
const idleMs = 1_000;

/** One reference to a shared resource. */
export interface SharedResource<Value> {
  readonly value: Value;
  /** Must be called exactly once. */
  readonly release: () => void;
}

/** Returns a name that is equal for all transactions that use the same tables for the same `purpose`. */
export function resourceName(purpose: string, { table, schema }: Pick<TransactionWait, "table" | "schema">): string {
  return JSON.stringify([purpose, schema ?? null, table]);
}

/**
 * Shares one reference-counted resource, which has its own connections, among all transactions on a database that use
 * the same name. The resource is closed shortly after its last use.
 */
export function shareResource<Value extends OpenResource["value"]>(
  trx: TransactionRunner,
  name: string,
  open: (sweepRest: SweepRest) => Value,
): SharedResource<Value> {
  const { resources, sweepRests } = databaseState(trx);
  const sweepRest = sweepRests.get(name) ?? { until: 0 };
  sweepRests.set(name, sweepRest);
  const shared = resources.get(name) ?? { value: open(sweepRest), users: 0, timer: undefined };
  resources.set(name, shared);
  shared.users += 1;
  clearTimeout(shared.timer);
  const release = () => {
    shared.users -= 1;
    if (shared.users > 0) return;
    shared.timer = setTimeout(() => {
      resources.delete(name);
      void shared.value.close();
    }, idleMs);
    shared.timer.unref?.();
  };
  // The cast is safe, because a given name is always used with the same kind of `open` function.
  return { value: shared.value as Value, release };
}
