/** A table that dlock keeps in addition to the lease table. */
export interface OwnTable {
  readonly name: string;
  /** Idempotent DDL that creates the table. */
  readonly schema: readonly string[];
}
