import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { startSentinelGroup } from "@dlock/testbed";
import { name, until } from "@dlock/testbed/kit";
import { expect, onTestFinished, test } from "vitest";
import { locksAt } from "../own-server.js";

test("a sentinel that is down is retried at least once a second, however often that has failed", async () => {
  const group = await startSentinelGroup();
  onTestFinished(() => group.stop());
  let connections = 0;
  const down = createServer((socket) => {
    connections += 1;
    socket.destroy();
  });
  await once(down.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void down.close());
  const ports = [group.sentinels[0]!.port, (down.address() as AddressInfo).port];
  const locks = await locksAt(`redis+sentinel://${ports.map((port) => `127.0.0.1:${port}`).join()}/${group.name}`);
  expect(await locks.withLock(name(), () => "granted")).toBe("granted");

  // Each attempt opens one connection for the subscription and one for the query.
  await until(() => connections >= 2 * 20, 20_000);
});
