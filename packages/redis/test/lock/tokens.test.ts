import { createLocks } from "@dlock/core";
import { redisProvider } from "@dlock/redis";
import { CorruptingLink, startRedis } from "@dlock/testbed";
import { afterAll, expect, onTestFinished, test } from "vitest";

const redis = await startRedis();
afterAll(() => redis.stop());

test("only a positive integer that resources can compare is accepted as a fencing token", async () => {
  let reported = "";
  const mangle = (chunk: Buffer) => {
    const answer = chunk.toString("latin1").replace(/\$16\r\n\d{16}\r\n/, `$${reported.length}\r\n${reported}\r\n`);
    return { chunk: Buffer.from(answer, "latin1") };
  };
  const link = await CorruptingLink.start(redis.port, mangle, { connection: "every" });
  onTestFinished(() => link.close());
  await using locks = await createLocks(redisProvider({ url: `redis://127.0.0.1:${link.port}` }), {
    // close() waits until no attempt can take effect.
    backendTimeout: 1_500,
  });
  for (reported of ["-5", "0", "007", "0x10", " 7 ", "1e3", "7.5", "", "9".repeat(40)]) {
    await expect(locks.tryAcquire(crypto.randomUUID()), reported).rejects.toMatchObject({
      code: "LOCK_BACKEND",
      retryable: false,
    });
  }
  reported = "7";
  expect(await locks.tryAcquire("key")).toMatchObject({ fencingToken: 7n });
});
