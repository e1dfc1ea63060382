import type { RowFamily } from "../contract/row-family.js";

/**
 * Returns an SQL type that represents the number exactly. mysql2 sends numbers as DOUBLE, and arithmetic with a DOUBLE
 * loses digits of BIGINT and DECIMAL columns. Inlining the number is not an option: mysql2 would prepare a new
 * statement for each value until it hit the server's limit.
 */
function typeOfNumber(value: unknown): string | undefined {
  if (typeof value !== "number" && typeof value !== "bigint") return undefined;
  // A number with more digits than this does not fit a DECIMAL, so it stays a DOUBLE.
  const [, whole, fraction = ""] = /^-?(\d{1,35})(?:\.(\d{1,30}))?$/.exec(String(value)) ?? [];
  if (whole === undefined) return undefined;
  return fraction === "" && whole.length < 19 ? "SIGNED" : `DECIMAL(65, ${fraction.length})`;
}

/** Describes how to update application rows on MySQL and MariaDB. */
export const mysqlRows: RowFamily = {
  dialect: "mysql",
  integer: "SIGNED",
  typeOfNumber,
  conflicts: [1213, 1020],
  readsSnapshot: true,
  locksInSubqueries: true,
};
