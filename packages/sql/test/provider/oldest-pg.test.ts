import { once } from "node:events";
import { createRequire } from "node:module";
import { type AddressInfo, createServer } from "node:net";
import { sqlProvider } from "@dlock/sql";
import { acquireClaim, deadlineIn, requestFor, until } from "@dlock/testbed/kit";
import type pg from "pg";
import { expect, onTestFinished, test } from "vitest";
import { postgresDriver } from "../../src/families/postgres/driver/driver.js";
import { newKey, openServers } from "../helpers/server.js";

const oldest = createRequire(import.meta.url)("pg-oldest") as typeof pg;
const [postgres] = await openServers("postgres");

async function connectionTo(url: string) {
  const connection = postgresDriver.open(oldest, await postgresDriver.settingsOf({ url })(), true);
  onTestFinished(() => connection.destroy());
  return connection;
}

test.runIf(postgres).each(["for-update", "advisory"] as const)(
  "%s: the lock of an unresponsive holder is freed",
  async (strategy) => {
    const link = await postgres!.database.link();
    const [silent, other] = [link.url, postgres!.database.url].map((connectionString) =>
      sqlProvider(new oldest.Pool({ connectionString }), { strategy }),
    );
    onTestFinished(async () => {
      link.heal();
      await Promise.all([silent!.close(), other!.close()]);
      await link.close();
    });
    const key = newKey();
    await acquireClaim(silent!.claim(requestFor(key, { ttl: 1_000 })));
    link.freeze();
    const next = other!.claim(requestFor(key));
    await until(async () => (await next.tryAcquire(deadlineIn())) !== undefined);
    await next.release();
  },
);

test("a connection starts with TLS if the URL requests it", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  const firstByte = new Promise((resolve) =>
    server.on("connection", (socket) => socket.on("error", () => {}).once("data", (data) => resolve(data[0]))),
  );
  const { port } = server.address() as AddressInfo;
  const connection = await connectionTo(`postgres://app@127.0.0.1:${port}/db?sslmode=require&sslnegotiation=direct`);
  connection.connect().catch(() => {});
  const tlsHandshake = 22;
  expect(await firstByte).toBe(tlsHandshake);
});
