import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { createLocks } from "@dlock/core";
import type { SqlSource } from "@dlock/sql";
import { until } from "@dlock/testbed/kit";
import { Pool as NeonPool } from "@neondatabase/serverless";
import { type Client, Pool } from "pg";
import { describe, expect, onTestFinished, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { application, newKey, newTable, openServers } from "../helpers/server.js";

/** The libraries under test patch pg for the whole process, so they run in another one. */
async function runChild(name: string, ...args: string[]): Promise<string> {
  const file = fileURLToPath(new URL(`../child/${name}.mjs`, import.meta.url));
  return (await promisify(execFile)(process.execPath, [file, ...args], { timeout: 25_000 })).stdout;
}

async function lockOnce(source: SqlSource, backendTimeout = 10_000): Promise<string> {
  await using locks = await createLocks(openProvider(source), { backendTimeout });
  return await locks.withLock(newKey(), () => "held");
}

describe.each(await openServers("postgres"))("the application's pg on $name", ({ database }) => {
  test.each([
    {},
    { addSqlCommenterCommentToQueries: true, enhancedDatabaseReporting: true, enableTraceContextPropagation: true },
  ])("OpenTelemetry ends every span, with %j", async (config) => {
    expect(JSON.parse(await runChild("traced", database.url, JSON.stringify(config)))).toEqual({
      open: 0,
      hasSql: true,
    });
  });

  test.each(["pg", "pg-oldest"])(
    "locks stay outside the transaction of pg-transactional-tests, with %s",
    async (driver) => {
      expect(await runChild("test-transactions", database.url, newTable(), driver)).toBe("passed");
    },
  );

  test("a password function is called on the client", async () => {
    const { username: user, password: secret, pathname } = new URL(database.url);
    function password(this: Client): string {
      return this.user === user ? secret : "wrong";
    }
    const connection = { host: database.host, port: database.port, user, password, database: pathname.slice(1) };
    expect(await lockOnce(new Pool(connection))).toBe("held");
    expect(await lockOnce(application(database.url, { connection }))).toBe("held");
  });

  test("Neon's pool works over TCP, and dlock explains that if TCP is refused or dropped", async () => {
    const link = await database.link();
    onTestFinished(() => link.close());
    const pool = new NeonPool({ connectionString: link.url });
    expect(await lockOnce(pool)).toBe("held");
    link.cut();
    await expect(lockOnce(pool, 1_500)).rejects.toThrow(/does not use the WebSocket/);
    link.heal();
    link.freeze();
    const messages: string[] = [];
    await using locks = await createLocks(openProvider(pool, { emit: ({ message }) => messages.push(message) }));
    await expect(locks.tryAcquire(newKey(), { backendTimeout: 1_500 })).rejects.toMatchObject({ code: "LOCK_BACKEND" });
    await until(() => messages.some((message) => message.includes("does not use the WebSocket")));
  });
});
