// mysql2 compiles and caches a parser for each set of column names. A column without an alias is named after its
// expression, so one that contains the key costs a compilation and several kilobytes for every key.
import { createLocks } from "@dlock/core";
import mysql, { type FieldPacket } from "mysql2";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { application, newKey, newTable, openServers } from "../helpers/server.js";

function recordColumnNames(): ReadonlySet<string> {
  const names = new Set<string>();
  const { prototype } = mysql.Connection;
  const query = Reflect.get(prototype, "query");
  const spy = vi.spyOn(prototype, "query").mockImplementation(function (this: unknown, ...args) {
    return Reflect.apply(query, this, args).on("fields", (fields?: FieldPacket[]) => {
      for (const { name } of fields ?? []) names.add(name);
    });
  });
  onTestFinished(() => spy.mockRestore());
  return names;
}

describe.each(await openServers("mariadb", "mysql"))("on $name", ({ database }) => {
  test.each(["version", "for-update", "advisory"] as const)("every column of %s has a plain name", async (strategy) => {
    const names = recordColumnNames();
    const locks = await createLocks(openProvider(application(database.url), { table: newTable(), strategy }));
    onTestFinished(() => locks.close());
    const key = newKey();

    await Promise.all(["first", "second"].map((owner) => locks.withLock(key, { owner }, () => locks.inspect(key))));

    expect(names.size).toBeGreaterThan(0);
    expect([...names].filter((name) => !/^\w+$/.test(name))).toEqual([]);
  });
});
