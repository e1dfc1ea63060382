import { expect, test } from "vitest";
import { mysqlFamily } from "../../src/families/mysql/family.js";
import { assertWritable } from "../../src/families/mysql/read-only.js";

/** Returns every string in the value, except for the DDL, which is checked before it runs. */
function statementsIn(value: unknown): readonly string[] {
  if (typeof value === "string") return [value];
  return Object.entries(Object(value) as object).flatMap(([name, inner]) =>
    name === "schema" ? [] : statementsIn(inner),
  );
}

test("every statement that writes fails on a read-only server, because a row on a replica can stop its replication", () => {
  const groups = (["leases", "holders", "queue", "lockRows", "readers"] as const).map((name) => mysqlFamily[name]("t"));
  const writes = statementsIn(groups).filter((sql) => /^(INSERT|UPDATE|DELETE)\b/.test(sql));

  expect(writes.length).toBeGreaterThan(30);
  expect(writes.filter((sql) => !sql.includes(assertWritable))).toEqual([]);
});
