import { isSelected, startMariadb } from "@dlock/testbed";
import { describe, expect, onTestFinished, test } from "vitest";
import { locksOf, newName, openProvider } from "../helpers/fresh-database.js";
import { openServers } from "../helpers/server.js";

describe.each(await openServers("mariadb", "mysql"))("on $name", ({ database }) => {
  // The file systems of Windows and macOS ignore case, so their servers fold it.
  test.runIf(process.platform === "linux")("a schema must have the exact spelling of its database", async () => {
    const suffix = newName("");
    const [lower, upper] = [`shop${suffix}`, `SHOP${suffix}`];
    for (const name of [lower, upper]) {
      await database.query(`CREATE DATABASE ${name}`);
      onTestFinished(async () => void (await database.query(`DROP DATABASE ${name}`)));
    }
    for (const schema of [lower, upper]) {
      const locks = await locksOf(openProvider(database.url, { schema }));
      await using _held = await locks.acquire("key", { owner: schema });
      expect(await database.query(`SELECT owner FROM ${schema}.dlock_leases WHERE claim <> ''`)).toEqual([
        { owner: schema },
      ]);
    }
    for (const schema of [`Shop${suffix}`, `shöp${suffix}`]) {
      const connecting = openProvider(database.url, { schema }).connect();
      await expect(connecting).rejects.toMatchObject({ code: "LOCK_CONFIG", field: "schema" });
    }
  });
});

test.runIf(isSelected("mariadb"))("a server that folds case has the same locks for each spelling", async () => {
  const database = await startMariadb({ "lower-case-table-names": "1" });
  onTestFinished(() => database.stop());
  await database.query("CREATE DATABASE shop");
  const holder = await locksOf(openProvider(database.url, { schema: "SHOP" }));
  await using _held = await holder.acquire("key");
  for (const schema of ["shop", "Shop", "shöp"]) {
    const rival = await locksOf(openProvider(database.url, { schema }));
    expect(await rival.tryAcquire("key")).toBeUndefined();
  }
});
