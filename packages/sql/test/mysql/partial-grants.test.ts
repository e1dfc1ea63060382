import { describe, expect, onTestFinished, test, vi } from "vitest";
import { ServerDatabase } from "../../src/client/database/server-database.js";
import type { Database } from "../../src/families/contract/database.js";
import { sqlProvider } from "../../src/index.js";
import { newTable, openServers } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

describe.each(await openServers("mariadb", "mysql"))("on $name", ({ database }) => {
  test("a grant that changes only one holder's row is repeated up to the limit", async () => {
    const provider = sqlProvider({ url: database.url }, { table: newTable() });
    onTestFinished(() => provider.close());
    const query: Database["query"] = Reflect.get(ServerDatabase.prototype, "query");
    let grantCount = 0;
    // No known server does this by itself, so each grant is restricted to the next claim of its batch.
    const spy = vi.spyOn(ServerDatabase.prototype, "query");
    spy.mockImplementation(function (this: Database, sql, bindings, limits) {
      if (!sql.includes(":room")) return query.call(this, sql, bindings, limits);
      grantCount += 1;
      const restricted = sql.replace("< vacancy.free_permits", `= ${grantCount - 1} AND vacancy.free_permits > 0`);
      return query.call(this, restricted, bindings, limits);
    });
    onTestFinished(() => spy.mockRestore());

    const permits = Array.from({ length: 5 }, () => claim(provider, "key", 60_000, { limit: 3 }));
    const tokens = await Promise.all(permits.map((permit) => tryAcquire(permit, 60_000)));
    expect(new Set(tokens.slice(0, 3).filter((token) => token !== undefined)).size).toBe(3);
    expect(tokens.slice(3)).toEqual([undefined, undefined]);
    expect(grantCount).toBe(3);
  });
});
