import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { createLocks } from "@dlock/core";
import { isSelected } from "@dlock/testbed";
import { describe, expect, onTestFinished, test } from "vitest";
import { newKey } from "../helpers/server.js";
import { sharedDatabase } from "../helpers/shared-database.js";

/** The one-way delay in milliseconds. */
const delay = 150;

/** A FATAL error before login, in PostgreSQL's format. */
function refusal(code: string, message: string): Buffer {
  const fields = Buffer.from(`SFATAL\0VFATAL\0C${code}\0M${message}\0\0`);
  const header = Buffer.from("E\0\0\0\0");
  header.writeUInt32BE(fields.length + 4, 1);
  return Buffer.concat([header, fields]);
}

/** Imitates a pooler that also serves HTTP on its database port. It rejects the first `full` clients. */
async function pooler(full = 0, why = "Max client connections reached"): Promise<string> {
  const database = await sharedDatabase("postgres");
  const sockets = new Set<Socket>();
  const server = createServer((client) => {
    sockets.add(client.on("error", () => {}));
    client.once("data", (first: Buffer) => {
      if (first.toString("latin1").startsWith("GET ")) return void client.end("HTTP/1.1 204 OK\r\n\r\n");
      if (full-- > 0) return void client.end(refusal("XX000", why));
      const upstream = connect(database.port, database.host);
      sockets.add(upstream.on("error", () => {}));
      const pass = (from: Socket, to: Socket) => {
        from.on("data", (data) => setTimeout(() => to.write(data), delay));
        from.on("close", () => setTimeout(() => to.destroy(), delay));
      };
      pass(client, upstream);
      pass(upstream, client);
      setTimeout(() => upstream.write(first), delay);
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  const url = new URL(database.url);
  url.port = String((server.address() as AddressInfo).port);
  return url.href;
}

describe.runIf(isSelected("postgres"))("a pooler that also serves HTTP on the same port", () => {
  test("is recognized as a database even if the login is slow", async () => {
    const locks = await createLocks(await pooler(), { backendTimeout: 20_000 });
    onTestFinished(() => locks.close());
    expect(await locks.withLock(newKey(), () => "held")).toBe("held");
  });

  test.each([
    "Tenant or user not found",
    "(ENOTFOUND) tenant/user postgres.abc not found",
    "(ESSLREQUIRED) SSL connection is required for user: app",
    "(EADDRNOTALLOWED) Address not in tenant allow_list: 10.0.0.1",
  ])("is not retried if the configuration is wrong: %s", async (why) => {
    const locks = await createLocks(await pooler(Number.POSITIVE_INFINITY, why));
    onTestFinished(() => locks.close());
    await expect(locks.acquire(newKey())).rejects.toMatchObject({ code: "LOCK_CONFIG" });
  });

  test("is retried while it is full", async () => {
    const locks = await createLocks(await pooler(2), { backendTimeout: 20_000 });
    onTestFinished(() => locks.close());
    await (await locks.acquire(newKey())).release();
  });
});
