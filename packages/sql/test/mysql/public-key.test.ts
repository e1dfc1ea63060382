import { createServer, type Socket } from "node:net";
import { createRequire } from "node:module";
import { createLocks, LockConfigError, type LockProvider } from "@dlock/core";
import { sqlProvider, type SqlSource } from "@dlock/sql";
import { isSelected, startMysql } from "@dlock/testbed";
import createKnex from "knex";
import { createPool } from "mysql2";
import { createPool as createPromisePool } from "mysql2/promise";
import { expect, onTestFinished, test } from "vitest";
import type { MysqlPool } from "../../src/families/mysql/driver/mysql2.js";
import { newKey } from "../helpers/server.js";

const packet = (sequence: number, ...body: readonly (number | string)[]) => {
  const bytes = Buffer.concat(
    body.map((part) => (typeof part === "string" ? Buffer.from(part, "latin1") : Buffer.from([part]))),
  );
  return Buffer.concat([Buffer.from([bytes.length, 0, 0, sequence]), bytes]);
};
const greeting = packet(
  0,
  "\x0a8.4.0\0\x01\0\0\0aaaaaaaa\0\xff\xf7\x2d\x02\0\xff\xdf\x15\0\0\0\0\0\0\0\0\0\0bbbbbbbbbbbb\0caching_sha2_password\0",
);
const plugin = "caching_sha2_password\0";

/** Imitates a freshly started MySQL without TLS, which needs the full password. Counts requests for its public key. */
async function freshServer(): Promise<{ readonly port: number; readonly asked: () => number }> {
  const sockets = new Set<Socket>();
  let asked = 0;
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on("error", () => {}).write(greeting);
    socket.on("data", (data: Buffer) => {
      const sequence = data[3] ?? 0;
      // Older drivers start with a different authentication plugin, regardless of the greeting.
      if (sequence === 1 && !data.includes(plugin)) {
        return void socket.write(packet(2, 0xfe, plugin, "aaaaaaaabbbbbbbbbbbb\0"));
      }
      // The key request is one byte long. Anything longer is a scrambled password, which is not sufficient.
      if (data.length > 5) return void socket.write(packet(sequence + 1, 1, 4));
      if (data.equals(packet(sequence, 2))) asked++;
      socket.destroy();
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return { port: (server.address() as { readonly port: number }).port, asked: () => asked };
}

async function refusalOf(where: string | LockProvider): Promise<unknown> {
  const locks = await createLocks(where, { backendTimeout: 2_000 });
  onTestFinished(() => locks.close());
  return locks.tryAcquire("k").catch((error: unknown) => error);
}

const strategies = ["version", "for-update", "advisory"] as const;
const settings = (port: number) => ({ host: "127.0.0.1", port, user: "app", password: "secret", database: "app" });
const allowing = { allowPublicKeyRetrieval: true };

/** False if the driver always requests the server's key. */
const canRefuse = "allowPublicKeyRetrieval" in Object((createPool({}) as MysqlPool).config?.connectionConfig);

test.runIf(canRefuse).each(strategies)(
  "the public key is not requested unless allowed, and the error names the setting: %s",
  async (strategy) => {
    const { port, asked } = await freshServer();
    const knex = createKnex({ client: "mysql2", connection: settings(port) });
    const [core, promised] = [createPool(settings(port)), createPromisePool(settings(port))];
    const externalProviders = [knex, core, promised].map((source) => sqlProvider(source as SqlSource, { strategy }));
    for (const where of [`mysql://app:secret@127.0.0.1:${port}/app?strategy=${strategy}`, ...externalProviders]) {
      const refusal = await refusalOf(where);
      expect(refusal).toBeInstanceOf(LockConfigError);
      expect(refusal).toMatchObject({
        message: expect.stringMatching(/Use a login over TLS\. Set ssl=\{\} in the URL.*allowPublicKeyRetrieval=true/),
      });
    }
    expect(asked()).toBe(0);
  },
);

test.each(strategies)("the public key is requested when allowed by the URL, a pool or knex: %s", async (strategy) => {
  const given = [
    (port: number) => `mysql://app:secret@127.0.0.1:${port}/app?strategy=${strategy}&allowPublicKeyRetrieval=true`,
    (port: number) => createPool({ ...settings(port), ...allowing }),
    (port: number) => createPromisePool({ ...settings(port), ...allowing }),
    (port: number) => createPool(`mysql://app:secret@127.0.0.1:${port}/app?allowPublicKeyRetrieval=true`),
    (port: number) => createKnex({ client: "mysql2", connection: { ...settings(port), ...allowing } as object }),
    (port: number) =>
      createKnex({
        client: "mysql2",
        connection: `mysql://app:secret@127.0.0.1:${port}/app?allowPublicKeyRetrieval=true`,
      }),
  ];
  for (const give of given) {
    const { port, asked } = await freshServer();
    const source = give(port);
    expect(
      await refusalOf(typeof source === "string" ? source : sqlProvider(source as SqlSource, { strategy })),
    ).not.toBeInstanceOf(LockConfigError);
    expect(asked()).toBeGreaterThan(0);
  }
});

test("locks on an older mysql2 pool request the public key, as that pool always does", async () => {
  const { port, asked } = await freshServer();
  const { createPool: createOldPool } = createRequire(import.meta.url)("mysql2-oldest") as {
    readonly createPool: typeof createPool;
  };
  await refusalOf(sqlProvider(createOldPool(settings(port))));
  expect(asked()).toBeGreaterThan(0);
});

test.each(["false", "1", ""])(
  "allowPublicKeyRetrieval=%s in a URL is rejected, because older drivers request the key anyway",
  async (value) => {
    const url = `mysql://app:secret@127.0.0.1/app?allowPublicKeyRetrieval=${value}`;
    await expect(createLocks(url)).rejects.toThrow(
      /allowPublicKeyRetrieval: .* is not accepted; expected true, or the URL without it$/,
    );
  },
);

test.runIf(isSelected("mysql"))("a lock outlives the restart of a MySQL without TLS", async () => {
  const mysql = await startMysql();
  onTestFinished(() => mysql.stop());
  await mysql.query("CREATE USER app@'%' IDENTIFIED BY 'secret'");
  await mysql.query("GRANT ALL ON dlock.* TO app@'%'");
  const pool = createPool({ ...settings(mysql.port), database: "dlock", ...allowing });
  onTestFinished(() => pool.end());
  const locks = await createLocks(sqlProvider(pool));
  onTestFinished(() => locks.close());
  const key = newKey();
  const held = await locks.acquire(key, { ttl: 20_000 });
  await mysql.server.restart({ keepData: true });
  // This rejects unless the server, whose password cache is now empty, accepts a new connection.
  await held.extend(20_000);
  expect(held.signal.aborted).toBe(false);
  await held.release();
});
