import { spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { askInClear } from "@dlock/core/tls";
import { redisProvider } from "@dlock/redis";
import Redlock from "@dlock/redis/redlock";
import Redlock4 from "@dlock/redis/redlock4";
import { ensureInstalled, freePort, removeOnExit, startRedis } from "@dlock/testbed";
import { name, until } from "@dlock/testbed/kit";
import { Redis } from "ioredis";
import { createClient } from "redis";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { locksAt } from "../own-server.js";

const nutcracker = "/usr/sbin/nutcracker";
await ensureInstalled({ name: "twemproxy", files: [nutcracker], apt: ["nutcracker"] });
const redis = await startRedis();
afterAll(() => redis.stop());

const [host, port] = ["127.0.0.1", await freePort()];
const folder = mkdtempSync(join(tmpdir(), "dlock-twemproxy-"));
writeFileSync(
  join(folder, "pool.yml"),
  `pool:\n  listen: ${host}:${port}\n  redis: true\n  servers:\n   - ${host}:${redis.port}:1\n`,
);
const proxy = spawn(nutcracker, ["-c", "pool.yml", "-a", host, "-s", String(await freePort())], {
  cwd: folder,
  stdio: "ignore",
});
const cancelRemoval = removeOnExit({ kind: "process", pid: Number(proxy.pid) });
afterAll(() => {
  proxy.kill();
  cancelRemoval();
  rmSync(folder, { recursive: true });
});
await until(async () => (await askInClear({ host, port }, "*1\r\n$4\r\nPING\r\n", { timeout: 1_000 })) !== undefined);

/** The options with which ioredis itself works behind twemproxy. */
const options = {
  host,
  port,
  enableReadyCheck: false,
  disableClientInfo: true,
  protocol: 2,
  lazyConnect: true,
} as const;

test.each<[string, () => Parameters<typeof redisProvider>[0]]>([
  ["a URL and ioredis", () => ({ url: `redis://${host}:${port}?driver=ioredis` })],
  ["a URL and node-redis", () => ({ url: `redis://${host}:${port}?driver=node-redis` })],
  ["a client of ioredis", () => new Redis(options)],
  ["a client of node-redis", () => createClient({ socket: { host, port }, disableClientInfo: true })],
])("behind twemproxy, the error names the commands that it refuses, with %s", async (_, server) => {
  const provider = redisProvider(server());
  onTestFinished(() => provider.close());
  const locks = await locksAt(provider);
  for (const call of [() => locks.tryAcquire(name()), () => locks.acquire(name())]) {
    await expect(call()).rejects.toMatchObject({
      code: "LOCK_BACKEND",
      retryable: false,
      message: expect.stringMatching(/closes the connection at INFO, TIME.*proxy/),
    });
  }
});

test("both drop-ins for redlock work behind twemproxy", async () => {
  const client = new Redis(options);
  onTestFinished(() => client.disconnect());
  const key = name();
  await new Redlock([client]).using([key], 60_000, async () => {
    await expect(new Redlock4([client], { retryCount: 0 }).lock(key, 60_000)).rejects.toThrow("Exceeded");
  });
  await (await new Redlock4([client]).lock(key, 60_000)).unlock();
});
