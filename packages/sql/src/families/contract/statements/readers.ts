import type { AuxiliaryTable } from "../database.js";

/**
 * The statements for the readers table, which lets `inspect` list the holders of a shared lock. The bindings are
 * `:key`, `:claim`, `:owner`, `:token` and `:backend`.
 */
export interface ReaderStatements extends AuxiliaryTable {
  readonly add: string;
  readonly remove: string;
  /** Locks a reader's row in the reader's transaction, which shows others that the reader is alive. */
  readonly lock: string;
  /** Selects the key's readers whose rows are locked. */
  readonly locked: string;
  /** Deletes readers that were added more than a day ago, unless their rows are locked or their sessions share a lock. */
  readonly sweep: string;
}
