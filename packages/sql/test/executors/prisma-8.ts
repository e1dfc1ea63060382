import type { Prisma8Like } from "@dlock/sql";

/** Runs a statement without dlock's executor. */
export function runOnPrisma8(client: Prisma8Like, sql: string): PromiseLike<unknown> {
  const statement = client.raw.sql(Object.assign([sql], { raw: [sql] }));
  return client.query(statement.affectedCount().build());
}
