import { type RedisClient, redisProvider } from "@dlock/redis";
import { createCluster } from "redis";
import { createCluster as createOldestCluster } from "redis-client-6.3";
import { describe, expect, test } from "vitest";

// No test here connects: a provider does that on first use.

const plain = { url: "redis://127.0.0.1:1" };
const secure = [{ url: "rediss://127.0.0.1:2" }, { socket: { host: "127.0.0.1", port: 2, tls: true } }];

describe.each([
  ["6.4", createCluster],
  ["6.3", createOldestCluster],
])("a cluster of node-redis %s", (_, create) => {
  const open = (options: object) => redisProvider((create as (options: object) => unknown)(options) as RedisClient);

  test.each([{ database: 3 }, { url: `${plain.url}/3` }])("is refused with the defaults %j", (defaults) => {
    const message = expect.stringContaining("To keep them in database 0");
    const error = expect.objectContaining({ code: "LOCK_CONFIG", field: "database", value: 3, message });
    expect(() => open({ rootNodes: [plain], defaults })).toThrow(error);
  });

  test.each([{ database: 0 }, plain])("is accepted with the defaults %j", async (defaults) => {
    await expect(open({ rootNodes: [plain], defaults }).close()).resolves.toBeUndefined();
  });

  test.each(secure)("is refused if only its root node %j has TLS", (node) => {
    const options = { rootNodes: [plain, node], defaults: { password: "hunter2" } };
    const message = expect.stringContaining("set defaults.socket.tls to true");
    expect(() => open(options)).toThrow(expect.objectContaining({ code: "LOCK_CONFIG", message }));
  });

  test.each(secure)("is accepted with the root node %j if its defaults have TLS too", async (node) => {
    await expect(open({ rootNodes: [node], defaults: { socket: { tls: true } } }).close()).resolves.toBeUndefined();
  });
});
