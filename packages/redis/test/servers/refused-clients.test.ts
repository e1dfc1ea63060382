import { createRequire } from "node:module";
import { redisProvider } from "@dlock/redis";
import { startRedis } from "@dlock/testbed";
import { expect, onTestFinished, test } from "vitest";

const require = createRequire(import.meta.url);

test("the refusal of an old client names a URL, and a driver that can be installed beside it", async () => {
  const server = await startRedis();
  onTestFinished(() => server.stop());
  const ioredis4 = new (require("ioredis-4"))(server.url, { lazyConnect: true });
  const nodeRedis4 = require("redis-client-1").createClient({ url: server.url });
  const nodeRedis3 = require("redis-3").createClient(server.url);
  onTestFinished(() => nodeRedis3.end(true));
  expect(() => redisProvider(ioredis4)).toThrow("pass { url } and run: npm install @redis/client@latest");
  expect(() => redisProvider(nodeRedis4)).toThrow("pass { url } and run: npm install ioredis@latest");
  expect(() => redisProvider(nodeRedis3)).toThrow("pass { url } and install a current ioredis or @redis/client");
});

test("the refusal of a mock names memory:", () => {
  for (const mock of [new (require("ioredis-mock"))(), { set() {} }, { isOpen: true, sendCommand() {} }]) {
    expect(() => redisProvider(mock)).toThrow('replace a mock with createLocks("memory:")');
  }
});
