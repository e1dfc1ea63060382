import { createLocks } from "@dlock/core";
import { startRedisSentinel } from "@dlock/testbed";
import { name } from "@dlock/testbed/kit";
import { expect, onTestFinished, test } from "vitest";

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
