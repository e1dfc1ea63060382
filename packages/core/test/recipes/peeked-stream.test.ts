import { Readable } from "node:stream";
import { finished } from "node:stream/promises";
import { createLocks } from "@dlock/core";
import { streamWithLock } from "@dlock/core/recipes";
import { expect, onTestFinished, test } from "vitest";
import { until } from "../support.js";

const megabyte = Buffer.alloc(2 ** 20);
const dropped = { code: "LOCK_CONFIG", message: expect.stringContaining("dropped") };

/** Returns a locked stream whose first chunk has been read, and which has `count` more. */
async function peek(count: number, chunkOf: () => unknown, objectMode = true) {
  const locks = await createLocks("memory:");
  onTestFinished(() => locks.close());
  // A stream of bytes joins the chunks that it has buffered.
  async function* chunks() {
    for (let index = 0; index <= count; index++) yield chunkOf();
  }
  const locked = await streamWithLock(locks, "k", () => Readable.from(chunks(), { objectMode, highWaterMark: 0 }));
  const { value: first } = await locked.next();
  return { stream: locked as typeof locked & Readable, first };
}

const kinds = [
  ["bytes", 64, () => megabyte, false],
  ["buffers in object mode", 64, () => megabyte, true],
  ["text", 64, () => "x".repeat(2 ** 20), true],
  ["objects", 100_000, () => ({}), true],
] as const;

test.for(kinds)("a reader that returns within the limit gets all %s", async ([, limit, chunkOf, objectMode]) => {
  const { stream } = await peek(limit, chunkOf, objectMode);
  await finished(stream.resume());
  let count = 0;
  while (!(await stream.next()).done) count += 1;
  expect(count).toBe(limit);
});

test.for(kinds)("a reader that missed too many %s fails alone", async ([, limit, chunkOf, objectMode]) => {
  const { stream } = await peek(limit + 10, chunkOf, objectMode);
  let count = 0;
  let lateRead: Promise<unknown> | undefined;
  stream.on("data", () => {
    count += 1;
    if (count === limit + 2) lateRead = stream.next().catch((error: unknown) => error);
  });
  await until(() => stream.readableEnded);
  expect(count).toBe(limit + 10);
  expect(await lateRead).toMatchObject(dropped);
  await expect(stream.next()).rejects.toMatchObject(dropped);
});

test("the chunks that a reader has caught up with do not count towards the limit", async () => {
  const { stream } = await peek(100, () => megabyte);
  let [flowed, read] = [0, 0];
  stream.on("data", () => {
    flowed += 1;
    if (flowed === 50) stream.pause();
  });
  await until(() => flowed === 50);
  for (; read < 50; read++) await stream.next();
  await finished(stream.resume());
  while (!(await stream.next()).done) read += 1;
  expect(read).toBe(100);
});

test("dropped chunks can be collected while the stream is still in use", async () => {
  const chunks: WeakRef<object>[] = [];
  const { stream } = await peek(70, () => {
    const chunk = Buffer.alloc(2 ** 20);
    chunks.push(new WeakRef(chunk));
    return chunk;
  });
  await finished(stream.resume());
  await until(() => {
    globalThis.gc!();
    return chunks.filter((chunk) => chunk.deref() !== undefined).length < 5;
  });
  expect(stream.readableEnded).toBe(true);
});

// This is the test that the AWS SDK applies to a body. The SDK itself is not installed here.
test.each([false, true])("a stream counts as unused after next (with unshift: %s)", async (putsBack) => {
  const { stream, first } = await peek(2, () => Buffer.from("ab"), false);
  if (putsBack) stream.unshift(first);
  expect(stream.readableFlowing).toBeNull();
  let text = "";
  stream.on("data", (chunk) => (text += chunk));
  await finished(stream);
  expect([text, stream.readableFlowing]).toEqual([putsBack ? "ababab" : "abab", true]);
});
