import type { TransactionWait } from "./lock-attempts.js";
import type { TransactionRunner } from "./transaction-runner.js";

/** ms for which connections are kept after their last use. */
const idle = 1_000;

interface Closable {
  close(): Promise<void>;
}

interface Shared {
  readonly value: Closable;
  users: number;
  timer: ReturnType<typeof setTimeout> | undefined;
}

/** By what all transactions on the same database have in common, then by name. */
const resources = new WeakMap<object, Map<string, Shared>>();

/** One use of a shared resource. */
export interface SharedResource<Value> {
  readonly value: Value;
  /** To be called once. */
  readonly release: () => void;
}

/** Returns a name that is the same for all transactions that use the same tables for the same `purpose`. */
export function resourceName(purpose: string, { table, schema }: Pick<TransactionWait, "table" | "schema">): string {
  return JSON.stringify([purpose, schema ?? null, table]);
}

/**
 * Shares one resource, with connections of its own, among all transactions on a database that ask for the same name. It is closed soon after
 * the last use.
 */
export function shareResource<Value extends Closable>(
  trx: TransactionRunner,
  name: string,
  open: () => Value,
): SharedResource<Value> {
  const all = resources.get(trx.home) ?? new Map<string, Shared>();
  resources.set(trx.home, all);
  const shared = all.get(name) ?? { value: open(), users: 0, timer: undefined };
  all.set(name, shared);
  shared.users += 1;
  clearTimeout(shared.timer);
  const release = () => {
    shared.users -= 1;
    if (shared.users > 0) return;
    shared.timer = setTimeout(() => {
      all.delete(name);
      void shared.value.close();
    }, idle);
    shared.timer.unref?.();
  };
  // The name says which `open` made it.
  return { value: shared.value as Value, release };
}
