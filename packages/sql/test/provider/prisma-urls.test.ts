import { createLocks } from "@dlock/core";
import { describe, expect, onTestFinished, test } from "vitest";
import { locksOf, openProvider } from "../helpers/fresh-database.js";
import { newKey, openServers } from "../helpers/server.js";

describe.each(await openServers("postgres", "mariadb", "mysql"))("on $name", ({ postgres, database }) => {
  async function expectSameLocks(url: string): Promise<void> {
    const locks = await createLocks(url);
    onTestFinished(() => locks.close());
    const key = `${newKey()} ü€`;
    await locks.acquire(key);
    for (const other of [url, database.url]) {
      expect(await (await locksOf(openProvider(other))).tryAcquire(key)).toBeUndefined();
    }
  }

  test.each([
    "connection_limit=5&connect_timeout=10&pool_timeout=0&socket_timeout=0&max_idle_connection_lifetime=0",
    "charset=latin1&timezone=%2B09:00",
    ...(postgres
      ? [
          "schema=public",
          "pool=true&max=1&idleTimeoutMillis=1&connectionTimeoutMillis=1&statement_timeout=1&query_timeout=1&lock_timeout=1",
          "binary=true&client_encoding=LATIN1",
        ]
      : [
          "pool=5&connectionLimit=1&queueLimit=1&waitForConnections=false&connectTimeout=1",
          "dateStrings=true&bigNumberStrings=false&typeCast=false&rowsAsArray=true&nestTables=true",
          "multipleStatements=true&namedPlaceholders=true&stringifyObjects=true&noBackslashEscapes=true",
          "compress=true&pipelining=true&maxAllowedPacket=1&trace=false&debug=true&disableEval=true",
        ]),
  ])("both entry points accept ?%s", (query) => expectSameLocks(`${database.url}?${query}`));

  test.runIf(!postgres)("socket names the socket", async () => {
    const [row] = await database.query("SELECT CONCAT(@@datadir, @@socket) AS socket");
    const url = new URL(database.url);
    url.port = "1";
    const path = String(row?.["socket"]);
    for (const socket of [encodeURIComponent(path), `(${path})`]) await expectSameLocks(`${url.href}?socket=${socket}`);
  });
});

test("several hosts in the query are refused by name", async () => {
  await expect(createLocks("postgres://app@/app?host=127.0.0.1,127.0.0.2")).rejects.toThrow("one host");
});

test.each(["stratgy", "statment_timeout", "port", "database", "search_path"])("?%s is refused", async (name) => {
  await expect(createLocks(`postgres://127.0.0.1/app?pool=true&${name}=1`)).rejects.toThrow(
    `"${name}" is not accepted`,
  );
});

test("the refusal of Prisma's sslcert names the parameter for a certificate authority", async () => {
  await expect(createLocks("postgres://127.0.0.1/app?sslcert=ca.pem")).rejects.toThrow("pass it as sslrootcert");
});
