import { MessageChannel } from "node:worker_threads";
import { createLocks } from "@dlock/core";
import { expect, test } from "vitest";
import { faulty } from "../../support.js";

const block = (ms: number) => {
  for (const end = performance.now() + ms; performance.now() < end;);
};

// Node reads the message in the phase in which it reads sockets. No other thread takes part, so load cannot delay it.
function throughEventLoop<Reply>(reply: Reply) {
  const { port1, port2 } = new MessageChannel();
  port2.postMessage(reply);
  return new Promise<Reply>((resolve) => port1.once("message", resolve)).finally(() => port1.close());
}

test("callers whose reply arrived while the event loop was blocked get the lock", async () => {
  const locks = await createLocks(faulty({ tryAcquire: (send) => send().then(throughEventLoop) }));
  await locks.withLock("k", () => {});
  // After this phase of the event loop, timers come before answers.
  await new Promise(setImmediate);
  const served = [1, 2].map(() => locks.withLock("k", { backendTimeout: 100 }, () => "served"));
  for (let turns = 0; turns < 20; turns++) await Promise.resolve();
  block(300);
  expect(await Promise.all(served)).toEqual(["served", "served"]);
});

test("a caller that timed out before the backend failed reports that the lock was held", async () => {
  const locks = await createLocks("memory:");
  // The moment at which the loop stands still decides.
  for (let moment = 0; moment < 8; moment++) {
    const held = await locks.acquire("k");
    // Its lease is over before it gets the lock.
    const short = locks.acquire("k", { ttl: 10 }).catch(() => undefined);
    const refused = expect(locks.acquire("k", { waitTimeout: 20 })).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
    await new Promise((resolve) => setTimeout(resolve, 2));
    block(30);
    void held.release();
    for (let turns = 0; turns < moment; turns++) await Promise.resolve();
    block(15);
    await refused;
    await (await short)?.release();
  }
});
