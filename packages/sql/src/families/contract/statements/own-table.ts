/** A table that dlock keeps in addition to the lease table. */
export interface AuxiliaryTable {
  readonly name: string;
  /** Idempotent DDL that creates the table. */
  readonly schema: readonly string[];
}
