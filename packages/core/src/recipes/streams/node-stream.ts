import type { Readable } from "node:stream";
import { BufferReader } from "./buffer-reader.js";
import { allowClosedDestination } from "./closed-destination.js";
import type { LockedSource } from "./locked-source.js";

/** Returns a Node stream in the mode of `original`. It is also an iterator, as `LockedStream` declares. */
export function toNodeStream(original: Readable, source: LockedSource): Readable {
  const { Readable } = process.getBuiltinModule("node:stream");
  const encoding = original.readableEncoding ?? undefined;
  let hasStarted = false;
  const stream: Readable = new Readable({
    // The streams of other libraries do not report their mode. Object mode passes any chunk on unchanged.
    objectMode: original.readableObjectMode ?? true,
    encoding,
    highWaterMark: 0,
    read() {
      // A consumer that has paused would not learn of a loss from a read.
      if (!hasStarted) source.onInterrupt(interrupt);
      hasStarted = true;
      source.read().then(push).catch(fail);
    },
    destroy(error, callback) {
      reader.wake();
      // A cancellation would hide a loss from the iterator, and wait for a producer that may hang.
      if (source.isOpen) source.cancel().then(() => callback(error), callback);
      else callback(error);
    },
  });
  function push({ done, value }: IteratorResult<unknown, unknown>): void {
    if (stream.destroyed) return;
    const wasFlowing = stream.readableFlowing;
    stream.push(done ? null : value, encoding);
    // The decoder has kept part of a character. Without a buffer to fill, Node would not read again.
    if (!done && !wasFlowing && stream.readableLength === 0) stream.read(0);
  }
  function interrupt(reason: unknown): void {
    if (!reader.isOnlyConsumer) fail(reason);
  }
  function fail(error: unknown): void {
    if (!stream.destroyed) reader.failure = { error };
    // An "error" event would fail a pipeline even if its stage handles the error.
    stream.destroy(reader.isOnlyConsumer ? undefined : (error as Error));
  }
  // The type has no `on`, so a program may have no listener. An error must not end its process.
  stream.on("error", () => {});
  const reader = new BufferReader(stream, source);
  allowClosedDestination(stream, reader);
  // `fetch` and `Response` accept the rest of an iterator, but refuse a stream that has been read.
  Object.defineProperty(stream, "readableDidRead", {
    get: (): unknown => !reader.isOnlyConsumer && Reflect.get(Readable.prototype, "readableDidRead", stream),
  });
  // The AWS SDK refuses a stream that has ever flowed or been paused, which `next` has to do.
  Object.defineProperty(stream, "readableFlowing", {
    get: (): unknown => (reader.isOnlyConsumer ? null : Reflect.get(Readable.prototype, "readableFlowing", stream)),
    set: (value: unknown) => {
      Reflect.set(Readable.prototype, "readableFlowing", value, stream);
    },
  });
  return Object.assign(stream, reader.iterate("stream"), {
    read(size?: number): unknown {
      // Node buffers a chunk that arrives during a pause, and returns it even from a destroyed stream.
      source.checkExpiry();
      return stream.destroyed ? null : Readable.prototype.read.call(stream, size);
    },
    resume(): Readable {
      reader.yieldTo("listener");
      return Readable.prototype.resume.call(stream);
    },
    [Symbol.asyncIterator]: () => reader.iterate("loop"),
  });
}
