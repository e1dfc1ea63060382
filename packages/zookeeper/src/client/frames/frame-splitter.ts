/** This is enough to list more than 100,000 nodes. A larger length prefix is treated as corrupt data. */
const maxFrameSize = 16 * 1024 * 1024;

/** Splits the byte stream of one connection into frames. Each frame starts with a four-byte length prefix. */
export class FrameSplitter {
  #chunks: Buffer[] = [];
  #size = 0;
  #wanted = 4;

  /** Returns the frames that this chunk completes, including their prefixes. Throws if a length is invalid. */
  push(chunk: Buffer): Buffer[] {
    this.#chunks.push(chunk);
    this.#size += chunk.length;
    if (this.#size < this.#wanted) return [];
    let rest = this.#chunks.length === 1 ? chunk : Buffer.concat(this.#chunks);
    const frames: Buffer[] = [];
    this.#wanted = sizeOfFirst(rest);
    while (rest.length >= this.#wanted) {
      frames.push(rest.subarray(0, this.#wanted));
      rest = rest.subarray(this.#wanted);
      this.#wanted = sizeOfFirst(rest);
    }
    this.#chunks = [rest];
    this.#size = rest.length;
    return frames;
  }
}

/** Returns the size of the first frame, or the size of the length prefix if even that is incomplete. */
function sizeOfFirst(bytes: Buffer): number {
  if (bytes.length < 4) return 4;
  const length = bytes.readInt32BE(0);
  if (length < 0 || length > maxFrameSize) throw new RangeError(`the frame length ${length} is invalid`);
  return 4 + length;
}
