import type { Readable, Writable } from "node:stream";

/**
 * Finds out whether the pipes of a stream lead nowhere. `pipe` does not destroy its source, so behind a transform such
 * as gzip, a reader that has gone looks like one that pauses.
 */
export class PipeWatch {
  readonly #stream: Readable;
  /** The state of the buffers at the last call, if nothing consumed them then. */
  #lastBuffered: string | undefined;

  constructor(stream: Readable) {
    this.#stream = stream;
  }

  /**
   * True if, at this call and at the last, nothing consumes what the stream's pipes deliver, and no data has moved. A
   * reader that polls with `read()` has no listener, so only the buffers show that it is still there.
   */
  isStuck(): boolean {
    const chain = chainOf(this.#stream);
    const buffered = chain.map((stream) => `${stream.readableLength} ${stream.writableLength}`).join();
    const leadsNowhere = pipesOf(this.#stream).length > 0 && chain.every(hasNoConsumer);
    const isUnchanged = buffered === this.#lastBuffered;
    this.#lastBuffered = leadsNowhere ? buffered : undefined;
    return leadsNowhere && isUnchanged;
  }
}

/** A stream of a chain. The first has no writable side. */
type Link = Readable & Partial<Pick<Writable, "writableLength">>;

/** Returns the stream and all the open transforms that it feeds. */
function chainOf(first: Readable): readonly Link[] {
  const chain = new Set([first]);
  for (const stream of chain) {
    for (const next of pipesOf(stream)) if (!next.destroyed && isTransform(next)) chain.add(next);
  }
  return [...chain];
}

/** A transform that ends a chain may be its consumer, unless it waits for a reader of its own output. */
function hasNoConsumer(stream: Readable): boolean {
  const pipes = pipesOf(stream);
  // Each pipe has one listener.
  if (stream.listenerCount("data") + stream.listenerCount("readable") > pipes.length) return false;
  if (pipes.length > 0) return pipes.every((next) => next.destroyed || isTransform(next));
  return stream.readableLength > 0 && stream.readableLength >= stream.readableHighWaterMark;
}

/** Not `instanceof`, because libraries bring their own copies of the stream classes. */
function isTransform(stream: Writable): stream is Writable & Readable {
  return "_transform" in stream;
}

/**
 * Node has no public list of a stream's destinations. If this member goes, no stream counts as piped, and each keeps
 * its lock. Old copies of `readable-stream` store a single destination without an array.
 */
function pipesOf(stream: Readable): readonly Writable[] {
  const state = Reflect.get(stream, "_readableState") as { pipes?: Writable | Writable[] | null } | undefined;
  return [state?.pipes ?? []].flat();
}
