import { leader } from "@dlock/core/recipes";
import { startRedis } from "@dlock/testbed";
import { assertFasterThan, name, sleep, until } from "@dlock/testbed/kit";
import { afterAll, expect, test } from "vitest";
import { locksAt } from "../own-server.js";

const redis = await startRedis();
afterAll(() => redis.stop());

test("a task whose lock a rival has had cannot win it back with reentrant, until it releases its lock", async () => {
  const [locks, rival, key] = [await locksAt(redis.url), await locksAt(redis.url), name()];
  const reenter = () => locks.withLock(key, { reentrant: true }, () => "granted").catch((error) => error.code);
  const call = locks.withLock(key, { ttl: 1_000, autoRenew: false }, async (lock) => {
    await rival.withLock(key, () => {});
    const before = await reenter();
    await lock.release();
    return [before, await reenter()];
  });
  await expect(call).rejects.toMatchObject({ code: "LOCK_LOST", result: ["LOCK_LOST", "granted"] });
});

test("a leader that has stepped down keeps its successor out until its loop body ends", async () => {
  const link = await redis.link();
  const [locks, rival, key] = [await locksAt(link.url), await locksAt(redis.url), name()];
  const events: string[] = [];
  let successor: Promise<unknown> | undefined;
  for await (const term of leader(locks, key, { lease: 60_000, renewDeadline: 1_000, retry: 200 }).terms()) {
    successor = rival.withLock(key, () => events.push("successor"));
    link.freeze();
    await until(() => term.signal.aborted);
    link.heal();
    await until(() => locks.inspect(key).then(Boolean, () => false));
    await sleep(300);
    events.push("stopped");
    break;
  }
  const stoppedAt = performance.now();
  await successor;
  expect(events).toEqual(["stopped", "successor"]);
  assertFasterThan(performance.now() - stoppedAt, 10_000);
});
