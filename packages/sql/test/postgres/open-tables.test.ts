import { createLocks, type ProviderNotice } from "@dlock/core";
import { addPostgresUser, isSelected, startPostgres } from "@dlock/testbed";
import { describe, expect, onTestFinished, test } from "vitest";
import { newKey } from "../helpers/server.js";

describe.runIf(isSelected("postgres"))("tables that default privileges open to others", () => {
  test("are reported to whoever creates them, with the roles that could end locks", async () => {
    const database = await startPostgres();
    onTestFinished(() => database.stop());
    const app = await addPostgresUser(database);
    for (const sql of [
      "CREATE ROLE anon",
      'CREATE ROLE "Web user"',
      "CREATE SCHEMA private AUTHORIZATION app",
      'ALTER DEFAULT PRIVILEGES FOR ROLE app IN SCHEMA public GRANT ALL ON TABLES TO anon, "Web user"',
    ]) {
      await database.query(sql);
    }
    const noticesOf = async (query: string) => {
      const notices: ProviderNotice[] = [];
      const locks = await createLocks(`${app}${query}`, { on: { warning: (notice) => void notices.push(notice) } });
      await (await locks.acquire(newKey(), { mode: "shared" })).release();
      await locks.close();
      return notices;
    };
    const [notice, ...others] = await noticesOf("");
    expect(others).toEqual([]);
    expect(notice?.code).toBe("TABLE_OPEN");
    expect(notice?.message).toMatch(/let (?=.*anon)(?=.*Web user).* change public\.dlock_leases.*\?schema=/);
    // Once they are there, somebody may have granted these rights on purpose.
    expect(await noticesOf("")).toEqual([]);
    // The new tables are closed, but the first ones are still on the search path.
    const codes = (await noticesOf("?schema=private")).map(({ code }) => code);
    expect(new Set(codes)).toEqual(new Set(["TABLE_ELSEWHERE"]));
  });
});
