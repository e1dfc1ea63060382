import { createLocks } from "@dlock/core";
import { isSelected, startRedis } from "@dlock/testbed";
import { Random } from "@dlock/testbed/random";
import { describe, expect, onTestFinished, test } from "vitest";
import { application } from "../../src/environments/redis/redis-application.js";
import { redisRotation } from "../../src/environments/redis/redis-rotation.js";
import type { FaultContext } from "../../src/faults/fault.js";
import { PasswordFile } from "../../src/faults/password-file.js";

const context = { random: new Random(1) } as FaultContext;

async function start() {
  const redis = await startRedis(application.config);
  const file = new PasswordFile(application.password);
  onTestFinished(async () => {
    await redis.stop();
    file.remove();
  });
  return { redis, file };
}

describe.runIf(isSelected("redis"))("credentials-rotated", () => {
  test("accepts a client that rereads the file, and rejects one with the old password", async () => {
    const { redis, file } = await start();
    const url = application.url(redis.url);
    const [reader, other] = await Promise.all([
      createLocks({ url, passwordFile: file.path }),
      createLocks({ url, password: application.password }),
    ]);
    onTestFinished(async () => void (await Promise.all([reader.close(), other.close()])));
    const heal = await redisRotation([redis.client], file).inject(context);
    await reader.withLock("k", () => {});
    await expect(other.tryAcquire("k")).rejects.toThrow("WRONGPASS");
    expect(await heal?.()).toBe(true);
    await reader.withLock("k", () => {});
  });

  test("has no effect if no client logs in during the fault", async () => {
    const { redis, file } = await start();
    const heal = await redisRotation([redis.client], file).inject(context);
    expect(await heal?.()).toBe(false);
  });
});
