import type { Prisma8Like } from "@dlock/sql";

/** Prisma 8 does not support Node 20. Import `prisma-8-client.js` only if this is true. */
export const runsPrisma8: boolean = Number.parseInt(process.versions.node, 10) >= 22;

/** Runs a statement without dlock's executor. */
export function runOnPrisma8(client: Prisma8Like, sql: string): PromiseLike<unknown> {
  const statement = client.raw.sql(Object.assign([sql], { raw: [sql] }));
  return client.query(statement.affectedCount().build());
}
