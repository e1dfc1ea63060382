import { createLocks } from "@dlock/core";
import { redisProvider } from "@dlock/redis";
import { CorruptingLink, startRedis } from "@dlock/testbed";
import { Redis } from "ioredis";
import { afterAll, expect, onTestFinished, test } from "vitest";

const redis = await startRedis();
afterAll(() => redis.stop());

const answers = {
  nothing: "$-1\r\n",
  "a list of nothing": "*1\r\n$-1\r\n",
  "an error": "-ERR oh\r\n",
  "no Redis": "HTTP/1.1\r\n\r\n",
};
const openers = {
  "a URL": (port: number) => redisProvider({ url: `redis://127.0.0.1:${port}` }),
  "a client": (port: number) => {
    const client = new Redis(port, "127.0.0.1", { lazyConnect: true });
    onTestFinished(() => client.disconnect());
    return redisProvider(client);
  },
};

// An uncaught error fails the test run.
for (const [by, open] of Object.entries(openers)) {
  test.for(Object.entries(answers))(
    `an unsolicited reply on any connection at any time does not crash the process, with ${by}: %s`,
    async ([, answer]) => {
      let isCorrupting = true;
      const mangle = (chunk: Buffer) => ({ chunk: isCorrupting ? Buffer.concat([chunk, Buffer.from(answer)]) : chunk });
      const link = await CorruptingLink.start(redis.port, mangle, { connection: "every" });
      onTestFinished(() => link.close());
      const provider = open(link.port);
      onTestFinished(() => provider.close());
      const locks = await createLocks(provider, { backendTimeout: 500 });
      await using held = await createLocks(redisProvider({ url: redis.url }));
      const lock = await held.acquire("key");
      // This provider also waits for notifications, on a connection that gets the same replies.
      await expect(locks.acquire("key", { waitTimeout: 700 })).rejects.toMatchObject({
        code: expect.stringMatching(/^LOCK_(?:TIMEOUT|BACKEND|CONFIG)$/),
      });
      isCorrupting = false;
      await lock.release();
      for (const end = performance.now() + 8_000; ;) {
        const mine = await locks.tryAcquire("key").catch(() => undefined);
        if (mine && (await mine.release())) break;
        expect(performance.now()).toBeLessThan(end);
      }
    },
  );
}
