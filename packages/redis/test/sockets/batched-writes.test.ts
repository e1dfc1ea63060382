import { Socket } from "node:net";
import { setImmediate } from "node:timers/promises";
import { startRedis } from "@dlock/testbed";
import { acquireClaim, deadlineIn, name } from "@dlock/testbed/kit";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { batchWrites } from "../../src/client/sockets/batched-writes.js";
import { ReplyTimer } from "../../src/client/sockets/reply-timer.js";
import { opener } from "../side.js";

const redis = await startRedis();
afterAll(() => redis.stop());
const open = opener((close) => onTestFinished(close));

const reads = async () => Number((await redis.info("stats"))["total_reads_processed"]);

test("requests of the same tick are written in batches", async () => {
  const { claim } = open(redis.url);
  await acquireClaim(claim(name()));
  const claims = Array.from({ length: 64 }, () => claim(name()));
  const before = await reads();
  const tokens = await Promise.all(claims.map((one) => one.tryAcquire(deadlineIn())));
  const after = await reads();
  expect(tokens.every((token) => typeof token === "bigint")).toBe(true);
  // The first one goes alone. One more reads the question itself.
  expect(after - before).toBeLessThanOrEqual(64 / 8 + 2);
});

test("a batch grows with the number of outstanding replies", async () => {
  const socket = new Socket();
  const write = vi.spyOn(socket, "write").mockReturnValue(true);
  batchWrites(socket, new ReplyTimer(1_000, () => {}));
  for (let sent = 0; sent < 64; sent++) socket.write("x");
  await setImmediate();
  expect(write.mock.calls.map(([batch]) => batch.length)).toEqual([1, 8, 9, 18, 28]);
});
