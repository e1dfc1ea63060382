import { LockConfigError } from "@dlock/core";
import { expect, test } from "vitest";
import { chooseSchema, parseSearchPath } from "../../src/families/postgres/search-path.js";

test.each([
  ['"$user", public', ["$user", "public"]],
  ["", []],
  ['""', [""]],
  ["Tenant_A,b", ["tenant_a", "b"]],
  ['"Tenant A", "o""dd, name" ,c', ["Tenant A", 'o"dd, name', "c"]],
])("the search path %s is %j", (path, schemas) => {
  expect(parseSearchPath(path)).toEqual(schemas);
});

/** Schemas of a database; those with a star have the table. */
function choose(path: string, schemas: string, role = "me") {
  const found = new Map(
    schemas.split(" ").map((name) => [name.replace("*", ""), { hasTable: name.endsWith("*") }] as const),
  );
  return chooseSchema({ table: "t", path: parseSearchPath(path), roles: [role], found });
}

test.each([
  ['"$user", public', "public", "public", false],
  ['"$user", public', "me public", "public", false],
  ["nowhere, b, public", "b public", "b", false],
  ["a, public", "a public*", "public", true],
  ["a, a, public", "a* public", "a", true],
  ['"$user", me, public', "me* public", "me", true],
  // Other sessions cannot see tables in these schemas.
  ["pg_temp, public", "pg_temp_3* pg_temp public", "public", false],
  ["pg_catalog, public", "pg_catalog public", "public", false],
  // This table was created deliberately. If it were considered, any user could block this provider.
  ["public", "public* other*", "public", true],
])("with the path %s and the schemas %s, it chooses %s", (path, schemas, schema, exists) => {
  expect(choose(path, schemas)).toEqual({ schema, exists });
});

test("a table that is reachable only through $user is used by that role and no other", () => {
  const [path, schemas] = ['"$user", public', "me* you public"];
  expect(choose(path, schemas)).toEqual({ schema: "me", exists: true, isRoleSchema: true });
  expect(() => choose(path, schemas, "you")).toThrow(/table "t" exists in me, .*schema= to me /);
});

test.each([
  ['"$user", public', "me* public other*", /table "t" in me .*schema= to me if you mean that table/],
  ['"$user", public', "me* public*", /one of (me, public|public, me)/],
  ["a, b", "a* b*", /one of a, b/],
  ["a", "a b* c*", /table "t" exists in b, c, .*\(a\).*to b, c .*to a for separate locks/],
  ['"$user"', "me public", /No schema of the search_path \(\$user\) exists/],
  ["", "public", /No schema of the search_path \(\)/],
])("the path %s with the schemas %s is rejected", (path, schemas, why) => {
  expect(() => choose(path, schemas)).toThrow(LockConfigError);
  expect(() => choose(path, schemas)).toThrow(why);
});
