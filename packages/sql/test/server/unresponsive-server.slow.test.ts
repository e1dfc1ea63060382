import { execFile } from "node:child_process";
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { Stopwatch } from "@dlock/conformance";
import { createLocks } from "@dlock/core";
import { assertFasterThan } from "@dlock/testbed/kit";
import { expect, test } from "vitest";
import { newKey, openServers } from "../helpers/server.js";

const program = fileURLToPath(new URL("../child/asker.mjs", import.meta.url));

test.concurrent.for(["postgres", "mysql"].flatMap((scheme) => ["version", "advisory"].map((way) => [scheme, way])))(
  "an unresponsive server does not keep a finished process alive: %s, %s",
  async ([scheme, strategy], { onTestFinished }) => {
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
    // No request was sent, so there is nothing to undo. Each login has a second connection, which probes what is
    // listening. With `advisory`, the lock's session logs in beside the connection for the tables.
    const logins = strategy === "advisory" ? 2 : 1;
    expect(sockets.size).toBeLessThanOrEqual(2 * logins);
    assertFasterThan(await watch.elapsed(), 15_000);
  },
);

test.concurrent.for(await openServers("postgres", "mariadb", "mysql"))(
  "a connection to $name that died silently does not use up the next call's timeout",
  async ({ database }, { onTestFinished }) => {
    const firewall = await database.link();
    onTestFinished(() => firewall.close());
    const locks = await createLocks(firewall.url, { backendTimeout: 6_000 });
    onTestFinished(() => locks.close());
    const several = () => Promise.all([1, 2, 3].map(() => locks.withLock(newKey(), () => {})));
    await several();
    firewall.forgetConnections();
    expect(await locks.withLock(newKey(), () => "held")).toBe("held");
    await several();
    firewall.forgetConnections();
    expect(await locks.tryWithLock(newKey(), () => "held")).toEqual({ result: "held" });
  },
);
