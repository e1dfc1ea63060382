import { createLocks } from "@dlock/core";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { FrequentStatements } from "../../src/families/mysql/driver/frequent-statements.js";
import { inlineValues } from "../../src/families/mysql/driver/inline-values.js";
import { newName, openProvider } from "../helpers/fresh-database.js";
import { startPooler } from "../helpers/pooler.js";
import { application, newTable, openServers } from "../helpers/server.js";

const texts = ["plain text", "it's", '"a" `b`', "ends in \\", "\\'; DO 1; -- ", "? :key $& */", "縗' ß 😀"];

test("every value becomes a hexadecimal literal, and a question mark in a quoted name stays", () => {
  const text = inlineValues({ text: "SELECT ?, '?', ? FROM `a``?'`.t WHERE b = ?", values: ["a", "", "'é"] });
  expect(text).toBe("SELECT _utf8mb4 X'61', '?', _utf8mb4 X'' FROM `a``?'`.t WHERE b = _utf8mb4 X'27c3a9'");
});

test("a statement is prepared only while it runs 16 times within a second, and then stays prepared", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const statements = new FrequentStatements();
  const use = (times: number) => {
    for (let count = 0; count < times; count++) statements.recordUse("sql");
    vi.advanceTimersByTime(1_001);
    return statements.isFrequent("sql");
  };
  expect([use(15), use(15), use(16), use(1)]).toEqual([false, false, true, true]);
});

describe.each(await openServers("mariadb", "mysql"))("on $name", ({ name, database }) => {
  describe.each(["version", "for-update", "advisory"] as const)("with %s", (strategy) => {
    test.each(["", "NO_BACKSLASH_ESCAPES"])("keys and owners are never sent as SQL (sql_mode '%s')", async (mode) => {
      const link = await database.link();
      onTestFinished(() => link.close());
      const queries: string[] = [];
      link.intercept((data) => {
        const comQuery = 3;
        if (data[4] === comQuery) queries.push(Buffer.from(data).toString());
        return undefined;
      });
      // dlock sets its own sql_mode after the hook, so the hook adds the mode to that statement.
      const afterCreate = (raw: { query(query: { sql: string }, done: unknown): void }, done: () => void) => {
        const query = raw.query.bind(raw);
        raw.query = ({ sql }, onReply) => query({ sql: sql.replace("sql_mode = '", `$&${mode},`) }, onReply);
        done();
      };
      const [table, knex] = [newTable(), application(link.url, { pool: { min: 0, afterCreate } })];
      await using locks = await createLocks(openProvider(knex, { strategy, table }));
      await using other = await createLocks(openProvider(database.url, { strategy, table }));

      for (const text of texts) {
        await using lock = await locks.acquire(text, { owner: text });
        expect(await other.tryAcquire(text)).toBeUndefined();
        expect((await locks.inspect(text)).holders).toMatchObject([{ owner: text, fencingToken: lock.fencingToken }]);
      }
      expect(queries.join()).toContain(`sql_mode = '${mode},`);
      expect(texts.filter((text) => queries.join().includes(text))).toEqual([]);
    });
  });

  test("a key is the same lock as a literal and as a bound value", async () => {
    const table = newTable();
    await using direct = await createLocks(openProvider(database.url, { table }));
    await using proxied = await createLocks(openProvider(await startPooler(database), { table }));
    await using _held = await direct.acquireAll(texts);
    for (const text of texts) expect(await proxied.tryAcquire(text)).toBeUndefined();
  });

  test("a literal has the session's collation, or comparing it with a string would fail", async () => {
    const setting =
      name === "mysql"
        ? "default_collation_for_utf8mb4 = utf8mb4_general_ci"
        : "NAMES utf8mb4 COLLATE utf8mb4_unicode_ci";
    const afterCreate = (raw: { query(sql: string, done: unknown): void }, done: unknown) =>
      raw.query(`SET ${setting}`, done);
    await using locks = await createLocks(openProvider(application(database.url, { pool: { min: 0, afterCreate } })));
    expect(await locks.withLock(newName("k"), () => "held")).toBe("held");
  });

  test("the name of the database may contain quotes, which neither hide a placeholder nor end the statement", async () => {
    const schema = `${newName("d")}'s\`;DO 1;\`b`;
    const quoted = `\`${schema.replaceAll("`", "``")}\``;
    await database.query(`CREATE DATABASE ${quoted}`);
    onTestFinished(async () => void (await database.query(`DROP DATABASE ${quoted}`)));
    await using locks = await createLocks(openProvider(database.url, { strategy: "for-update", schema }));
    expect(await locks.withLock("key", () => "held")).toBe("held");
  });
});
