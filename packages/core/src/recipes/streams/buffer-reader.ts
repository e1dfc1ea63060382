import type { Readable } from "node:stream";
import { type Linked, LinkedList } from "../../collections/linked-list.js";
import { LockConfigError } from "../../errors/config-error.js";
import type { LockedSource } from "./locked-source.js";
import { toIterator } from "./source.js";

/** The stream's own `next` and `return`, or the iterator that a loop gets from it. */
type IteratorKind = "stream" | "loop";

interface MissedChunk extends Linked<MissedChunk> {
  readonly chunk: unknown;
}

/** A reader that misses more than this has probably left the rest to another consumer, and that may not fit in memory. */
const maxMissedBytes = 64 * 2 ** 20;
const maxMissedChunks = 100_000;

/**
 * Iterates over a locked Node stream. Like Node's iterator, it pauses the stream and reads from its buffer, so that
 * other consumers get the same chunks as "data" events. Unlike Node's, it lets the stream flow again for a consumer
 * that begins between two reads, because a program may read only the first chunk with `next`.
 */
export class BufferReader {
  /** Why the stream was destroyed, which `errored` does not always tell. */
  failure: { readonly error: unknown } | undefined;
  readonly #stream: Readable;
  readonly #source: LockedSource;
  /** The chunks that have flowed since the last read. */
  #missed = new LinkedList<MissedChunk>();
  #missedBytes = 0;
  #hasDropped = false;
  readonly #keep = (chunk: unknown): void => {
    if (this.#hasDropped) return;
    this.#missed.push({ chunk, previous: undefined, next: undefined });
    this.#missedBytes += sizeOf(chunk);
    this.#hasDropped = this.#missedBytes > maxMissedBytes || this.#missed.size > maxMissedChunks;
    if (this.#hasDropped) this.#missed = new LinkedList();
  };
  #lastReader: IteratorKind | undefined;
  #isPausing = false;
  #pendingCount = 0;
  #lastRead: Promise<unknown> = Promise.resolve();
  #onChange: (() => void) | undefined;
  #hasReturned = false;
  readonly wake = (): void => this.#onChange?.();

  constructor(stream: Readable, source: LockedSource) {
    this.#stream = stream;
    this.#source = source;
    stream.on("end", this.wake).on("newListener", (event) => {
      if (event === "data") this.yieldTo("listener");
      // Node starts to read only for the first such listener, which is this reader's.
      if (event === "readable" && this.isBetweenReads) process.nextTick(() => stream.read(0));
    });
  }

  get isOnlyConsumer(): boolean {
    const listenerCount = this.#stream.listenerCount("data") + this.#stream.listenerCount("readable");
    return this.#isPausing && listenerCount === 1;
  }

  get isBetweenReads(): boolean {
    return this.#isPausing && this.#pendingCount === 0;
  }

  iterate(kind: IteratorKind): AsyncIterableIterator<unknown> {
    const progress = { hasFailed: false };
    return toIterator({ read: () => this.#enqueueRead(kind, progress), cancel: () => this.#cancel(kind) });
  }

  /** Lets the stream flow until the next read, if there is one. A listener does not take the pace from a loop. */
  yieldTo(consumer: "listener" | "pipe"): void {
    const isLoop = this.#lastReader === "loop";
    if (this.isBetweenReads && (!isLoop || consumer === "pipe")) {
      this.#unpause();
      this.#stream.on("data", this.#keep);
    }
    // A pipe after `next` takes the rest of the stream, which may not fit in memory.
    if (!isLoop && consumer === "pipe") this.#stream.off("data", this.#keep);
  }

  #unpause(): void {
    this.#isPausing = false;
    this.#stream.off("readable", this.wake);
  }

  #enqueueRead(kind: IteratorKind, progress: { hasFailed: boolean }): Promise<IteratorResult<unknown>> {
    // This read must not pause the stream, which belongs to the other consumer now.
    if (this.#hasDropped && !this.#hasReturned) return Promise.reject(droppedError());
    this.#pendingCount += 1;
    if (!this.#isPausing && !this.#hasReturned) {
      this.#stream.off("data", this.#keep).on("readable", this.wake);
    }
    this.#isPausing = true;
    this.#lastReader = kind;
    const read = (): Promise<IteratorResult<unknown>> => this.#read(progress);
    const step = this.#pendingCount === 1 ? read() : this.#lastRead.then(read, read);
    this.#lastRead = step;
    return step;
  }

  async #read(progress: { hasFailed: boolean }): Promise<IteratorResult<unknown>> {
    const stream = this.#stream;
    try {
      while (!this.#hasReturned) {
        const value: unknown = this.#takeChunk();
        if (value !== null) return { done: false, value };
        if (stream.readableEnded) break;
        if (stream.destroyed) return await this.#reportFailure(progress);
        await new Promise<void>((resolve) => {
          this.#onChange = resolve;
        });
      }
      return { done: true, value: undefined };
    } finally {
      this.#pendingCount -= 1;
    }
  }

  /** Returns the oldest missed chunk, or else what the stream has buffered. */
  #takeChunk(): unknown {
    const { first } = this.#missed;
    if (first === undefined) return this.#stream.read();
    this.#missed.remove(first);
    this.#missedBytes -= sizeOf(first.chunk);
    return first.chunk;
  }

  /** An iterator throws a loss at every read, and the source's own error once. */
  async #reportFailure(progress: { hasFailed: boolean }): Promise<IteratorResult<unknown>> {
    const step = await this.#source.read();
    // After `destroy()`, a loop must not take the chunks so far for the whole stream.
    if (this.failure === undefined) throw this.#stream.errored ?? destroyedError();
    if (progress.hasFailed) return step;
    progress.hasFailed = true;
    throw this.failure.error;
  }

  #cancel(kind: IteratorKind): Promise<void> {
    const stream = this.#stream;
    const isUnused = this.isOnlyConsumer || stream.readableFlowing === null;
    this.#hasReturned = true;
    this.#unpause();
    this.wake();
    // A loop that stops early must not end an upload beside it as if that were complete.
    if (kind === "loop" && stream.listenerCount("data") > 0) stream.destroy(destroyedError());
    const canceled = this.#source.cancel();
    // A consumer such as `pipeline` gets a normal end, as it does from an iterator, even if it starts only later.
    // A destroyed stream never emits that end, so the consumer would wait for it indefinitely.
    if (isUnused && !stream.destroyed) stream.resume().push(null);
    return canceled;
  }
}

/** A stream in object mode can carry bytes and text too. The size of any other object is unknown. */
function sizeOf(chunk: unknown): number {
  if (typeof chunk === "string") return chunk.length;
  return ArrayBuffer.isView(chunk) || chunk instanceof ArrayBuffer ? chunk.byteLength : 0;
}

function droppedError(): LockConfigError {
  const problem = `Another consumer has taken over ${maxMissedBytes / 2 ** 20} MB or ${maxMissedChunks} chunks of the locked stream since the last read, so dlock has dropped them.`;
  const message = `${problem} Add that consumer before the first read, or leave the rest of the stream to it.`;
  return new LockConfigError({ field: "stream", accepted: "a reader that keeps up with the other consumer", message });
}

function destroyedError(): DOMException {
  return new DOMException("The stream was destroyed.", "AbortError");
}
