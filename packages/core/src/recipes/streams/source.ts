import type { Readable } from "node:stream";
import { LockConfigError } from "../../errors/config-error.js";

/** What the kinds of streams have in common. */
export interface Source {
  read(): Promise<IteratorResult<unknown, unknown>>;
  /** Resolves when the producer has stopped. */
  cancel(reason?: unknown): Promise<unknown>;
}

/** This and the other checks avoid `instanceof`, because some web frameworks replace the global classes. */
export function isResponse(value: unknown): value is Response {
  return hasMethod(value, "arrayBuffer") && "status" in value && "body" in value;
}

/** Takes over the stream that a task has returned. Throws `LockConfigError` for any other value. */
export function openSource(result: unknown, key: string): Source {
  const stream = isResponse(result) ? result.body : result;
  if (isWebStream(stream)) {
    if (stream.locked) throw resultError(key, "a stream that is already being read. Return it unread.");
    return stream.getReader() as Source;
  }
  if (!hasMethod(stream, Symbol.asyncIterator)) {
    throw resultError(key, "no stream. Return an async iterable, a ReadableStream or a Response, or use withLock.");
  }
  const iterator = (stream as AsyncIterable<unknown>)[Symbol.asyncIterator]();
  const destroy = isNodeStream(stream) ? watchNodeStream(stream) : undefined;
  let lastRead: Promise<IteratorResult<unknown>> | undefined;
  return {
    read() {
      lastRead = iterator.next();
      return lastRead;
    },
    async cancel() {
      // The iterator of a Node stream ignores `return` before the first read, and delays it during a read.
      await destroy?.();
      await iterator.return?.();
      // A generator reports a failed `finally` to the pending read. Another iterator may never settle that read.
      const isGenerator = Reflect.get(stream, Symbol.toStringTag) === "AsyncGenerator";
      if (iterator.return === undefined || isGenerator) await lastRead;
    },
  };
}

/** Returns a function that destroys the stream, and resolves when its cleanup has finished. */
function watchNodeStream(stream: Readable): () => Promise<void> {
  // This also listens for errors, which would crash the process until the first read. That read reports them.
  const closed = new Promise((resolve) => process.getBuiltinModule("node:stream").finished(stream, resolve));
  return async () => {
    stream.destroy();
    await closed;
  };
}

export function isNodeStream(value: unknown): value is Readable {
  return hasMethod(value, "pipe") && hasMethod(value, "destroy") && hasMethod(value, "on");
}

export function toWebStream(source: Source): ReadableStream {
  return new ReadableStream(
    {
      // After a cancellation the controller throws, which the closed stream ignores.
      async pull(controller) {
        const { done, value } = await source.read();
        if (done) controller.close();
        else controller.enqueue(value);
      },
      async cancel(reason) {
        await source.cancel(reason);
      },
    },
    // A buffered chunk could still be read after the lock is lost.
    { highWaterMark: 0 },
  );
}

/** This is not a generator, because a generator skips its `finally` if it is canceled before the first read. */
export function toIterator(source: Source): AsyncIterableIterator<unknown> {
  const iterator: AsyncIterableIterator<unknown> = {
    next: () => source.read(),
    return: (value: unknown) => source.cancel().then(() => ({ done: true, value })),
    [Symbol.asyncIterator]: () => iterator,
  };
  return iterator;
}

export function isWebStream(value: unknown): value is ReadableStream {
  return hasMethod(value, "getReader");
}

function hasMethod<Name extends PropertyKey>(value: unknown, name: Name): value is Record<Name, () => unknown> {
  return typeof Reflect.get(Object(value), name) === "function";
}

/** The error omits the result, which may be a secret. */
function resultError(key: string, problem: string): LockConfigError {
  const message = `The task of streamWithLock for "${key}" returned ${problem}`;
  return new LockConfigError({ field: "task", accepted: "a function that returns an unread stream", key, message });
}
