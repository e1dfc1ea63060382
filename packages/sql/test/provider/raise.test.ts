import { join } from "node:path";
import { assertRaisesOnlyToNewTokens } from "@dlock/testbed/kit";
import { describe, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { newTable, openServers } from "../helpers/server.js";
import { directory, open } from "../helpers/store.js";

describe.each(await openServers("postgres", "mariadb", "mysql"))("on $name", ({ database, postgres }) => {
  // The advisory locks of MySQL and MariaDB have neither readers nor permits.
  test.each(["version", "for-update", ...(postgres ? ["advisory" as const] : [])] as const)(
    "with %s, raise can refuse a token that another holder had",
    async (strategy) => {
      const provider = openProvider(database.url, { strategy, table: newTable() });
      await assertRaisesOnlyToNewTokens(provider);
    },
  );
});

test("on SQLite, raise can refuse a token that another holder had", async () => {
  await assertRaisesOnlyToNewTokens(open(join(directory(), "locks.db")));
});
