import { holderTable } from "../../contract/statements/holders.js";
import { inSchema } from "../../tables/schema-prefix.js";

/** The quoted names of the lease table and its holders table. */
export interface HolderTables {
  readonly leases: string;
  readonly holders: string;
}

export function holderTables(name: string): HolderTables {
  return { leases: `${inSchema}\`${name}\``, holders: `${inSchema}\`${holderTable(name)}\`` };
}

/**
 * Builds the joins with which one UPDATE writes both the `lease` of a key and the rows of the claims (`mine`).
 * STRAIGHT_JOIN locks the lease first, so that concurrent writers queue up on that row. FORCE INDEX prevents the scan
 * of a small table, which would wait for the rows of other keys.
 */
export function lockLeaseThenHolders({ leases, holders }: HolderTables, key: string, claims: string): string {
  return `STRAIGHT_JOIN ${leases} AS lease FORCE INDEX (PRIMARY) ON lease.\`key\` = ${key}
STRAIGHT_JOIN ${holders} AS mine FORCE INDEX (PRIMARY) ON mine.\`key\` = lease.\`key\` AND mine.claim IN (${claims})`;
}
