import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { createLocks } from "@dlock/core";
import { describe, expect, onTestFinished, test } from "vitest";
import { locksOf, openProvider } from "../helpers/fresh-database.js";
import { refusal, startPooler } from "../helpers/pooler.js";
import { application, newKey, newTable, openServers } from "../helpers/server.js";

describe.each(await openServers("mariadb", "mysql"))("a proxy in front of $name", ({ name, database }) => {
  test.runIf(name === "mariadb")(
    "that routes reads elsewhere still allows creating tables and acquiring locks",
    async () => {
      const url = await startPooler(database, { splits: true });
      const locks = await createLocks({ url, table: newTable() });
      onTestFinished(() => locks.close());
      expect(await locks.withLock(newKey(), () => "held")).toBe("held");
      expect(await locks.withLock(newKey(), { mode: "shared" }, () => "held")).toBe("held");
    },
  );

  test("whose sessions start without autocommit still frees a released lock", async () => {
    const table = newTable();
    const afterCreate = (
      raw: { query(sql: string, done: (error: Error | null) => void): void },
      done: (error: Error | null) => void,
    ) => raw.query("SET autocommit = 0", done);
    const knex = application(await startPooler(database), { pool: { min: 0, max: 2, afterCreate } });
    const key = newKey();
    for (const provider of [openProvider(knex, { table }), openProvider(database.url, { table })]) {
      const locks = await locksOf(provider);
      expect(await locks.withLock(key, { waitTimeout: 3_000 }, () => "held")).toBe("held");
    }
  });

  test.each([
    [2003, "Can't connect to remote MySQL server for client connected to '0.0.0.0:6446'"],
    [9001, "Max connect timeout reached while reaching hostgroup 10 after 10000ms"],
  ])("that cannot reach its server for a while (%i) is waited for", async (code, why) => {
    let refusals = 3;
    const sockets = new Set<Socket>();
    const proxy = createServer((client) => {
      sockets.add(client.on("error", () => {}));
      if (refusals-- > 0) return void client.end(refusal(code, why, 0));
      const behind = connect(database.port, database.host);
      sockets.add(behind.on("error", () => {}));
      client.pipe(behind).pipe(client);
    });
    await new Promise<void>((resolve) => proxy.listen(0, "127.0.0.1", resolve));
    onTestFinished(() => {
      for (const socket of sockets) socket.destroy();
      proxy.close();
    });
    const url = new URL(database.url);
    url.port = String((proxy.address() as AddressInfo).port);
    const locks = await createLocks(url.href);
    onTestFinished(() => locks.close());
    expect(await locks.withLock(newKey(), () => "held")).toBe("held");
    expect(refusals).toBeLessThan(0);
  });
});
