import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { createLocks } from "@dlock/core";
import { startRedisSentinel } from "@dlock/testbed";
import { assertFasterThan, name, took, until } from "@dlock/testbed/kit";
import { expect, onTestFinished, test } from "vitest";

/** Resolves with the port of a server that accepts connections but never replies. */
async function silentPort(): Promise<number> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => void sockets.add(socket.on("error", () => {})));
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return (server.address() as AddressInfo).port;
}

test("a sentinel that reports a former primary does not block locking", async () => {
  const [redis, other] = await Promise.all([startRedisSentinel(), startRedisSentinel()]);
  onTestFinished(async () => void (await Promise.all([redis.stop(), other.stop()])));
  const { client, host, port } = other.sentinel;
  await client.call("SENTINEL", "REMOVE", other.name);
  // One of these users may not query a server's role.
  for (const server of [redis.primary, redis.replica]) {
    await server.client.acl("SETUSER", "blind", "on", ">x", "~*", "&*", "+@all", "-info");
  }
  // One that is gone, and one that came back as a replica.
  for (const [past, user] of [
    [1, ""],
    [redis.replica.port, ""],
    [redis.replica.port, "blind:x@"],
  ] as const) {
    await client.call("SENTINEL", "MONITOR", redis.name, "127.0.0.1", past, 1);
    const url = redis.url.replace("//", `//${user}${host}:${port},`);
    const locks = await createLocks(`${url}?driver=node-redis`, { backendTimeout: 5_000 });
    onTestFinished(() => locks.close());
    expect(await locks.withLock(name(), () => "held")).toBe("held");
    await client.call("SENTINEL", "REMOVE", redis.name);
  }
});

test("an unresponsive sentinel is queried last afterwards", async () => {
  const redis = await startRedisSentinel();
  onTestFinished(() => redis.stop());
  const url = redis.url.replace("//", `//127.0.0.1:${await silentPort()},`);
  const locks = await createLocks(`${url}?driver=node-redis`, { backendTimeout: 20_000 });
  onTestFinished(() => locks.close());
  const use = () => locks.withLock(name(), () => {});
  expect(await took(use())).toBeGreaterThan(2_000);
  await redis.primary.client.call("CLIENT", "KILL", "TYPE", "normal", "SKIPME", "yes");
  await until(async () => Number((await redis.primary.info("clients"))["connected_clients"]) < 4);
  assertFasterThan(await took(use()), 1_500);
});
