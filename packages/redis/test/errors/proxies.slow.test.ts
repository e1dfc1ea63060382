import { createLocks } from "@dlock/core";
import { CorruptingLink, startRedis } from "@dlock/testbed";
import { name, until } from "@dlock/testbed/kit";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";

const redis = await startRedis();
afterAll(() => redis.stop());

/** Returns locks behind a proxy that withholds the server's replies while `down.answers` is not 0. */
async function behindProxy(reported: string, driver: string) {
  const down = { answers: 0 };
  const mangle = (chunk: Buffer) => ({ chunk: down.answers-- > 0 ? Buffer.from(`-${reported}\r\n`) : chunk });
  const link = await CorruptingLink.start(redis.port, mangle, { connection: "every" });
  onTestFinished(() => link.close());
  const locks = await createLocks(`redis://127.0.0.1:${link.port}?driver=${driver}`, {
    ttl: 600_000,
    // An attempt with an unknown outcome may arrive this late.
    backendTimeout: 1_000,
  });
  onTestFinished(() => locks.close({ grace: 0 }));
  await locks.withLock(name(), () => {});
  return { locks, down };
}

describe.each(["ioredis", "node-redis"])("a proxy's error for a server that did not reply, with %s", (driver) => {
  const answers = ["upstream failure", "no upstream host", "ERR Connection timed out"];

  test.each(answers)("%s: a waiter keeps waiting", async (reported) => {
    const { locks, down } = await behindProxy(reported, driver);
    const key = name();
    down.answers = 3;
    await (await locks.acquire(key)).release();
    expect(down.answers).toBeLessThan(0);
  });

  test.each(answers)("%s: an attempt that took effect anyway is undone", async (reported) => {
    const { locks, down } = await behindProxy(reported, driver);
    const key = name();
    down.answers = 2;
    await expect(locks.tryAcquire(key)).rejects.toMatchObject({ retryable: true, noEffect: false });
    await until(async () => (await redis.client.exists(`dlock:${key}`)) === 0, 5_000);
  });
});

test("a proxy that refuses all commands before AUTH gets the password", async () => {
  await redis.client.acl("SETUSER", "app", "reset", "on", ">right", "~*", "&*", "+@all");
  // This is the start of the reply to HELLO.
  const mangle = (chunk: Buffer) => ({
    chunk: chunk.toString("latin1").startsWith("%") ? Buffer.from("-NOAUTH Authentication required.\r\n") : chunk,
  });
  const link = await CorruptingLink.start(redis.port, mangle, { connection: "every" });
  onTestFinished(() => link.close());
  const locks = await createLocks(`redis://app:right@127.0.0.1:${link.port}`);
  onTestFinished(() => locks.close());
  expect(await locks.withLock(name(), () => "held")).toBe("held");
});
