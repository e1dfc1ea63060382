import { describe, expect, onTestFinished, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { newTable, openServers } from "../helpers/server.js";

describe.each(await openServers("postgres"))("on $name", ({ database }) => {
  test.each(["version", "for-update", "advisory"] as const)(
    "creating the tables of %s sends no SET, which PgDog refuses among other statements",
    async (strategy) => {
      const link = await database.link();
      onTestFinished(() => link.close());
      const requests: string[] = [];
      link.intercept((data) => {
        requests.push(Buffer.from(data).toString("utf8", 5));
        return undefined;
      });
      await openProvider(link.url, { strategy, table: newTable() }).createSchema();
      // The setup of a direct session is not sent to a proxy.
      const statements = requests
        .filter((sql) => !sql.startsWith("SET client_encoding"))
        .flatMap((sql) => sql.split(";"));
      expect(statements.join()).toContain("CREATE TABLE");
      expect(statements.filter((sql) => /^\s*SET\b/i.test(sql))).toEqual([]);
    },
  );
});
