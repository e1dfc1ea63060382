import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { createLocks } from "@dlock/core";
import { isSelected, openMariadb, openMongoDB, openPostgres, openRedis, openZooKeeper } from "@dlock/testbed";
import { expect, onTestFinished, test } from "vitest";

const program = fileURLToPath(new URL("child/restored.mjs", import.meta.url));
const patiently = { timeout: 20_000 };

/** Starts a copy of one process, and resolves with the first line that it prints. */
async function restore(...args: string[]): Promise<string> {
  const child = spawn(process.execPath, [program, ...args], { stdio: ["ignore", "pipe", "inherit"] });
  const exited = once(child, "exit");
  onTestFinished(async () => {
    child.kill("SIGKILL");
    await exited;
  });
  for await (const line of createInterface(child.stdout)) return line;
  throw new Error("the process printed nothing");
}

const servers = {
  redis: openRedis,
  zookeeper: openZooKeeper,
  postgres: openPostgres,
  mariadb: openMariadb,
  mongodb: openMongoDB,
};
const selected = (Object.keys(servers) as (keyof typeof servers)[]).filter(isSelected);

test.each(selected)("on %s, one copy of a process holds the lock, and each other one waits", async (backend) => {
  const server = await servers[backend]();
  onTestFinished(() => server.stop());
  const [url, key] = [backend === "zookeeper" ? `${server.url}/locks` : server.url, randomUUID()];
  expect(await restore(url, key)).toBe("held");
  expect(await Promise.all([restore(url, key), restore(url, key)])).toEqual(["refused", "refused"]);
  await using locks = await createLocks(url);
  const owners = async () => (await locks.inspect(key)).waiters?.map(({ owner }) => owner);
  await expect.poll(owners, patiently).toHaveLength(2);
  // On SQL, a waiter's owner is the id of its provider.
  if (backend === "postgres" || backend === "mariadb") expect(new Set(await owners()).size).toBe(2);
});

test.runIf(isSelected("redis"))("on Redis, each copy of a process has a name of its own", async () => {
  const redis = await openRedis();
  onTestFinished(() => redis.stop());
  const keys = [randomUUID(), randomUUID()];
  await Promise.all(keys.map((key) => restore(redis.url, key)));
  const claims = await Promise.all(keys.map((key) => redis.client.get(`dlock:${key}`)));
  const [one, other] = claims.map((claim) => /dlock2\.(\w+):(\w+):/.exec(claim ?? ""));
  expect(one?.[1]).not.toBe(other?.[1]);
  expect(one?.[2]).not.toBe(other?.[2]);
});

test.runIf(isSelected("redis")).each(["redlock", "redlock4"])(
  "copies of a process lock with different values in %s",
  async (api) => {
    const redis = await openRedis();
    onTestFinished(() => redis.stop());
    const [one, other] = await Promise.all([1, 2].map(() => restore(redis.url, randomUUID(), api)));
    expect(one).toMatch(/^[\da-f]{32}$/);
    expect(one).not.toBe(other);
  },
);
