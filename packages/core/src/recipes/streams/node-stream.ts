import type { Readable } from "node:stream";
import { allowClosedDestination } from "./closed-destination.js";
import type { LockedSource } from "./locked-source.js";
import { type Source, toIterator } from "./source.js";

/** Returns a Node stream in the mode of `original`. It is also an iterator, as `LockedStream` declares. */
export function toNodeStream(original: Readable, source: LockedSource): Readable {
  const { Readable } = process.getBuiltinModule("node:stream");
  const encoding = original.readableEncoding ?? undefined;
  let isReadAsStream = false;
  const stream: Readable = new Readable({
    // The streams of other libraries do not report their mode. Object mode passes any chunk on unchanged.
    objectMode: original.readableObjectMode ?? true,
    encoding,
    highWaterMark: 0,
    read() {
      // A consumer that has paused would not learn of a loss from a read.
      if (!isReadAsStream) source.onInterrupt(fail);
      isReadAsStream = true;
      source.read().then(push).catch(fail);
    },
    destroy(error, callback) {
      // A cancellation would hide a loss from the iterator, and wait for a producer that may hang.
      if (source.isOpen) source.cancel().then(() => callback(error), callback);
      else callback(error);
    },
  });
  function push({ done, value }: IteratorResult<unknown, unknown>): void {
    if (!stream.destroyed) stream.push(done ? null : value, encoding);
  }
  function fail(error: unknown): void {
    stream.destroy(error as Error);
  }
  // The type has no `on`, so a program may have no listener. An error must not end its process.
  stream.on("error", () => {});
  allowClosedDestination(stream);
  const iterator = toIterator(endingWith(stream, source));
  return Object.assign(stream, iterator, {
    read(size?: number): unknown {
      // Node buffers a chunk that arrives during a pause, and returns it even from a destroyed stream.
      source.checkExpiry();
      return stream.destroyed ? null : Readable.prototype.read.call(stream, size);
    },
    [Symbol.asyncIterator](): AsyncIterator<unknown> {
      const needsBuffer = isReadAsStream || stream.readableEncoding !== (encoding ?? null);
      return needsBuffer ? Readable.prototype[Symbol.asyncIterator].call(stream) : iterator;
    },
  });
}

/** Makes an iteration and its stream end together, although the chunks bypass the stream. */
function endingWith(stream: Readable, source: LockedSource): Source {
  let hasReturned = false;
  return {
    async read() {
      const step = await source.read().catch((error: unknown) => {
        // An "error" event would fail a pipeline even if its stage handles the error.
        stream.destroy();
        throw error;
      });
      if (!step.done || hasReturned) return step;
      // After `destroy()`, a loop must not take the chunks so far for the whole stream.
      if (source.isCanceled) throw stream.errored ?? new DOMException("The stream was destroyed.", "AbortError");
      stream.resume().push(null);
      return step;
    },
    cancel() {
      hasReturned = true;
      const canceled = source.cancel();
      // A consumer such as `pipeline` gets a normal end, as it does from an iterator, even if it starts only later.
      // A destroyed stream never emits that end, so the consumer would wait for it indefinitely.
      if (stream.readableFlowing === null && !stream.destroyed) stream.resume().push(null);
      return canceled;
    },
  };
}
