import { createLocks, type Locks } from "@dlock/core";
import { startRedis } from "@dlock/testbed";
import { name, until } from "@dlock/testbed/kit";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { isTransient } from "../../src/client/errors/error-reply.js";

const redis = await startRedis();
afterAll(() => redis.stop());

async function locksAt(url: string, waiting: () => void = () => {}): Promise<Locks> {
  const locks = await createLocks(url, { on: { contended: waiting } });
  onTestFinished(() => locks.close());
  return locks;
}

test("a password that worked before is retried when it is refused: holds survive, and waiters are served once it works again", async () => {
  const setPassword = (password: string) =>
    redis.client.acl("SETUSER", "app", "reset", "on", `>${password}`, "~*", "&*", "+@all");
  await setPassword("old");
  const url = redis.url.replace("//", "//app:old@");
  let waits = false;
  const locks = await locksAt(url, () => (waits = true));
  const key = name();
  const other = await (await locksAt(redis.url)).acquire(key);
  const lock = await locks.acquire(name(), { ttl: 60_000 });
  const waiting = locks.acquire(key, { waitTimeout: 60_000 });
  waiting.catch(() => {});
  await until(() => waits);

  await setPassword("new");
  await redis.client.call("CLIENT", "KILL", "USER", "app");
  const refused = {
    code: "LOCK_BACKEND",
    retryable: true,
    message: expect.stringMatching(/^redis cannot be reached: The login .*WRONGPASS/) as string,
  };
  await until(async () => String(await lock.extend().catch(String)).includes("WRONGPASS"));
  await expect(lock.extend()).rejects.toMatchObject(refused);
  await expect(locks.tryAcquire(name())).rejects.toMatchObject(refused);
  lock.throwIfLost();
  await other.release();

  await setPassword("old");
  await (await waiting).release();
  await lock.extend();
  expect(await lock.release()).toBe(true);
});

test.each([
  "READONLY You can't write against a read only replica.",
  "@user_script: 33: -READONLY You can't write against a read only replica.",
  "@user_script: 33: @user_script: 33: -OOM command not allowed when used memory > 'maxmemory'.",
  "ERR Error running script (call to f_0a1b): @user_script:33: @user_script: 33: -MISCONF Redis is configured to save",
])("is transient in the wording of each server version: %s", (message) => {
  expect(isTransient(Object.assign(new Error(message), { name: "ReplyError" }))).toBe(true);
});

test("an error reply is classified by its first word, not by what it quotes", async () => {
  const server = await startRedis({ "rename-command EVALSHA": "" });
  onTestFinished(() => server.stop());
  const locks = await locksAt(server.url);
  for (const key of ["BUSY", "NOPERM", "user_script"]) {
    await locks.tryAcquire(key).catch(() => {});
    const refused = { code: "LOCK_BACKEND", retryable: false, noEffect: true };
    await expect(locks.acquire(key)).rejects.toMatchObject(refused);
    await expect(locks.acquire(key)).rejects.not.toThrow(/grant the permissions/);
  }
});
