import { once } from "node:events";
import { Readable, Writable } from "node:stream";
import { finished, pipeline } from "node:stream/promises";
import { createLocks } from "@dlock/core";
import { streamWithLock } from "@dlock/core/recipes";
import { describe, expect, test } from "vitest";
import { sleep, useVirtualTime } from "../support.js";

useVirtualTime();

type OnChunk = (chunk: unknown) => Promise<void>;
type Consumer = (stream: Readable, onChunk: OnChunk) => Promise<unknown>;

/** A plain stream has no `next` of its own. */
const iteratorOf = (stream: Readable): AsyncIterator<unknown> =>
  "next" in stream ? (stream as never) : stream[Symbol.asyncIterator]();
const writerTo = (onChunk: OnChunk) =>
  new Writable({
    objectMode: true,
    highWaterMark: 1,
    write: (chunk, _, done) => void onChunk(chunk).then(() => done()),
  });

async function loop(chunks: AsyncIterable<unknown>, onChunk: OnChunk) {
  for await (const chunk of chunks) await onChunk(chunk);
}

const consumers = {
  listener: (stream, onChunk) => finished(stream.on("data", (chunk) => void onChunk(chunk))),
  loop,
  async next(stream, onChunk) {
    const iterator = iteratorOf(stream);
    for (let step = await iterator.next(); !step.done; step = await iterator.next()) await onChunk(step.value);
  },
  upload: (stream, onChunk) =>
    loop(new Response(stream as never).body!, (bytes) => onChunk(Buffer.from(bytes as never))),
  pipeline: (stream, onChunk) => pipeline(stream, writerTo(onChunk)),
  stage: (stream, onChunk) => pipeline(stream, (chunks) => loop(chunks, onChunk)),
} satisfies Record<string, Consumer>;
type Name = keyof typeof consumers;

const names = Object.keys(consumers) as Name[];
const getsEvents = (name: Name) => name === "listener" || name === "pipeline";
const text = "5 € or 6 $";
const stepMs = 10;

/** Each byte is a chunk, which splits the euro sign. */
async function* bytes(ending: string) {
  for (const byte of Buffer.from(text)) {
    await sleep(stepMs);
    yield Buffer.of(byte);
  }
  // A plain stream drops the chunks that are still in its buffer when it fails.
  await sleep(1_000);
  if (ending === "fails") throw new Error("broken");
}

async function consume(stream: Readable, name: Name, pauseMs: number) {
  const chunks: Buffer[] = [];
  const onChunk = async (chunk: unknown) => {
    chunks.push(Buffer.from(chunk as never));
    await sleep(pauseMs);
  };
  const done = consumers[name](stream, onChunk).then(
    () => "ended",
    (error: Error) => error.message,
  );
  const outcome = await Promise.race([done, sleep(10_000).then(() => "hangs")]);
  return { outcome, received: Buffer.concat(chunks).toString("hex") };
}

/** Returns what `read` gets from a plain stream and from a locked one. */
async function readBoth<Result>(ending: string, encoding: string, read: (stream: Readable) => Promise<Result>) {
  const open = () => Readable.from(bytes(ending), { objectMode: false });
  const decode = (stream: Readable) => (encoding === "text" ? stream.setEncoding("utf8") : stream);
  await using locks = await createLocks("memory:");
  const plain = await read(decode(open()));
  const locked = await read(decode((await streamWithLock(locks, "k", open)) as never));
  expect((await locks.inspect("k")).holders).toEqual([]);
  return { plain, locked };
}

describe.each([
  ["ends", "bytes"],
  ["ends", "text"],
  ["fails", "bytes"],
  ["fails", "text"],
])("a source that %s, read as %s", (ending, encoding) => {
  const whole = { outcome: ending === "ends" ? "ended" : "broken", received: Buffer.from(text).toString("hex") };
  // Two iterators divide the chunks of any stream between them.
  const pairs = names.flatMap((first) =>
    names.filter((second) => getsEvents(first) || getsEvents(second)).map((second) => [first, second] as const),
  );

  test.each(names)("gives the same to one %s as a plain stream does", async (name) => {
    const { plain, locked } = await readBoth(ending, encoding, (stream) => consume(stream, name, 25));
    expect([plain, locked]).toEqual([whole, whole]);
  });

  test.each(pairs)("gives everything to both %s and %s", async (first, second) => {
    const read = (stream: Readable) => Promise.all([consume(stream, first, 25), consume(stream, second, 1)]);
    const { plain, locked } = await readBoth(ending, encoding, read);
    expect(plain).toEqual([whole, whole]);
    expect(locked).toEqual(plain);
  });

  // An upload refuses a stream that has emitted a chunk, and a pipeline after `next` takes the rest for itself.
  test.each(pairs.filter((pair) => pair[1] !== "upload" && pair.join() !== "next,pipeline"))(
    "gives everything to a slow %s, and the rest to a later %s",
    async (first, second) => {
      const later = (stream: Readable) => sleep(1.5 * stepMs).then(() => consume(stream, second, 1));
      const read = (stream: Readable) => Promise.all([consume(stream, first, 25), later(stream)]);
      const { plain, locked } = await readBoth(ending, encoding, read);
      expect(plain).toEqual([whole, { ...whole, received: whole.received.slice(2) }]);
      expect(locked).toEqual(plain);
    },
  );

  test.each(names.filter((name) => !getsEvents(name)))("is divided between a loop and %s", async (name) => {
    const read = (stream: Readable) => Promise.all([consume(stream, "loop", 25), consume(stream, name, 25)]);
    const { locked } = await readBoth(ending, encoding, read);
    expect(locked.map(({ outcome }) => outcome)).toEqual([whole.outcome, whole.outcome]);
    expect(locked[0].received.length + locked[1].received.length).toBe(whole.received.length);
  });
});

describe("unlike a plain stream, a locked one", () => {
  const open = () => Readable.from(["one", "two", "three"]);
  const start = async () => {
    const locks = await createLocks("memory:");
    const stream = (await streamWithLock(locks, "k", open)) as Readable & AsyncIterableIterator<string>;
    return { stream, locks, [Symbol.asyncDispose]: () => locks.close() };
  };
  const rest = { outcome: "ended", received: Buffer.from("twothree").toString("hex") };

  test.each(names)("gives the rest to the consumer %s after one call of next", async (name) => {
    await using opened = await start();
    await opened.stream.next();
    expect(await consume(opened.stream, name, 1)).toEqual(rest);
  });

  test("gives the rest to a pipeline after one step of its iterator", async () => {
    await using opened = await start();
    await opened.stream[Symbol.asyncIterator]().next();
    expect(await consume(opened.stream, "pipeline", 1)).toEqual(rest);
  });

  test("gives the rest to a readable listener after one call of next", async () => {
    await using opened = await start();
    const { stream } = opened;
    const chunks = [(await stream.next()).value];
    stream.on("readable", () => {
      for (let chunk = stream.read(); chunk !== null; chunk = stream.read()) chunks.push(chunk);
    });
    await Promise.race([finished(stream), sleep(1_000)]);
    expect(chunks).toEqual(["one", "two", "three"]);
  });

  test("keeps the chunks for next if it is paused and resumed in between", async () => {
    await using opened = await start();
    await opened.stream.next();
    opened.stream.pause().resume();
    await sleep(100);
    expect(await consume(opened.stream, "next", 1)).toEqual(rest);
  });

  test("does not keep the chunks of a pipeline that follows next and a listener", async () => {
    await using opened = await start();
    await opened.stream.next();
    opened.stream.on("data", () => {});
    expect(await consume(opened.stream, "pipeline", 1)).toEqual(rest);
    expect(await opened.stream.next()).toMatchObject({ done: true });
  });

  test("can be drained after one call of next", async () => {
    await using opened = await start();
    await opened.stream.next();
    await finished(opened.stream.resume());
    expect((await opened.locks.inspect("k")).holders).toEqual([]);
  });

  test("releases its lock if a pipeline after next finds its destination closed", async () => {
    await using opened = await start();
    const destination = new Writable();
    await once(destination.destroy(), "close");
    await opened.stream.next();
    await expect(pipeline(opened.stream, destination)).rejects.toThrow();
    await sleep(100);
    expect((await opened.locks.inspect("k")).holders).toEqual([]);
  });

  test("answers concurrent calls of next in order", async () => {
    await using opened = await start();
    const steps = await Promise.all([1, 2, 3, 4].map(() => opened.stream.next()));
    expect(steps.map(({ value }) => value)).toEqual(["one", "two", "three", undefined]);
  });
});

test("a loop that stops early fails the pipeline beside it", async () => {
  const read = async (stream: Readable) => {
    const piped = consume(stream, "pipeline", 1);
    for await (const _ of stream) break;
    return (await piped).outcome;
  };
  const { plain, locked } = await readBoth("ends", "bytes", read);
  expect([plain, locked]).toEqual([expect.stringMatching(/aborted/), expect.stringMatching(/destroyed/)]);
});
