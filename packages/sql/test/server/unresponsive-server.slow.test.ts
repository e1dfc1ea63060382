import { execFile } from "node:child_process";
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { Stopwatch } from "@dlock/conformance";
import { createLocks } from "@dlock/core";
import { assertFasterThan } from "@dlock/testbed/kit";
import { expect, onTestFinished, test } from "vitest";
import { newKey, openServers } from "../helpers/server.js";

const program = fileURLToPath(new URL("../child/asker.mjs", import.meta.url));

test.concurrent.each(["postgres", "mysql"].flatMap((scheme) => ["version", "advisory"].map((way) => [scheme, way])))(
  "an unresponsive server does not keep a finished process alive: %s, %s",
  async (scheme, strategy) => {
    const sockets = new Set<Socket>();
    const server = createServer((socket) => void sockets.add(socket.on("error", () => {}).resume()));
    await once(server.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => {
      server.close();
      for (const socket of sockets) socket.destroy();
    });
    const url = `${scheme}://u:p@127.0.0.1:${(server.address() as AddressInfo).port}/d`;
    const watch = new Stopwatch();
    const { stdout } = await promisify(execFile)(process.execPath, [program, url, strategy ?? ""]);
    expect(stdout).toBe("LOCK_BACKEND\n");
    // No request was sent, so there is nothing to undo. The second connection probes what is listening.
    expect(sockets.size).toBeLessThanOrEqual(2);
    assertFasterThan(await watch.elapsed(), 15_000);
  },
);

/** A proxy that can start dropping all traffic on its existing connections, like a firewall that lost its state. */
async function forgetful(target: { readonly host: string; readonly port: number }) {
  const known = new Set<Socket>();
  const server = createServer((client) => {
    const socket = connect(target.port, target.host);
    known.add(client);
    client.on("error", () => {}).on("data", (data) => known.has(client) && socket.write(data));
    socket.on("error", () => {}).on("data", (data) => known.has(client) && client.write(data));
    client.on("close", () => socket.destroy());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return { port: (server.address() as AddressInfo).port, forget: () => known.clear() };
}

test.concurrent.each(await openServers("postgres", "mariadb", "mysql"))(
  "a connection to $name that died silently does not use up the next call's timeout",
  async ({ database }) => {
    const firewall = await forgetful(database);
    const url = Object.assign(new URL(database.url), { port: String(firewall.port) }).href;
    const locks = await createLocks(url, { backendTimeout: 6_000 });
    onTestFinished(() => locks.close());
    const several = () => Promise.all([1, 2, 3].map(() => locks.withLock(newKey(), () => {})));
    await several();
    firewall.forget();
    expect(await locks.withLock(newKey(), () => "held")).toBe("held");
    await several();
    firewall.forget();
    expect(await locks.tryWithLock(newKey(), () => "held")).toEqual({ result: "held" });
  },
);
