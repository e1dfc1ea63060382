import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { createLocks } from "@dlock/core";
import { isSelected, startPgbouncer } from "@dlock/testbed";
import { describe, expect, onTestFinished, test } from "vitest";
import { newKey, newTable } from "../helpers/server.js";
import { sharedDatabase } from "../helpers/shared-database.js";

const keyMessage = "K".charCodeAt(0);
const keyHeader = 5;

/**
 * Starts a proxy like Neon's, which gives each client its own session but a fake session ID. Returns the proxy's URL.
 */
async function hideNumbers(): Promise<string> {
  const database = await sharedDatabase("postgres");
  const sockets = new Set<Socket>();
  const server = createServer((client) => {
    const behind = connect(database.port, database.host);
    let isHidden = false;
    behind.on("data", (data: Buffer) => {
      // The ID is in the server's last login reply, which arrives as one chunk on loopback.
      for (let at = 0; !isHidden && at + keyHeader <= data.length; at += 1 + data.readUInt32BE(at + 1)) {
        isHidden = data[at] === keyMessage;
        if (isHidden) data.writeInt32BE(2_000_000_000, at + keyHeader);
      }
      client.write(data);
    });
    client.pipe(behind);
    for (const [socket, other] of [
      [client, behind],
      [behind, client],
    ] as const) {
      sockets.add(socket.on("error", () => {}));
      socket.on("close", () => other.destroy());
    }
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

const options = ["strategy=advisory", "strategy=for-update", "notify=true"];

describe.runIf(isSelected("postgres"))("features that need a dedicated session", () => {
  test.each(options)("%s works behind a proxy that only hides session IDs", async (option) => {
    const url = `${await hideNumbers()}?table=${newTable()}&${option}`;
    const [one, other] = [await createLocks(url, { connect: true }), await createLocks(url)];
    onTestFinished(async () => void (await Promise.all([one.close(), other.close()])));
    const key = newKey();
    const held = await one.acquire(key);
    expect(await other.tryAcquire(key)).toBeUndefined();
    const waiting = other.acquire(key, { waitTimeout: 20_000 });
    await held.release();
    await (await waiting).release();
  });

  test
    .runIf(isSelected("pgbouncer"))
    .each(options.flatMap((option) => ["transaction", "session"].map((mode) => [option, mode] as const)))(
    "%s is refused behind a pooler, in its mode %s",
    async (option, mode) => {
      const pooler = await startPgbouncer(await sharedDatabase("postgres"), { pool_mode: mode });
      onTestFinished(() => pooler.stop());
      for (const round of ["with an empty pool", "with idle connections"]) {
        const refused = createLocks(`${pooler.url}?${option}`, { connect: true });
        await expect(refused, round).rejects.toMatchObject({ code: "LOCK_CONFIG" });
      }
    },
  );
});
