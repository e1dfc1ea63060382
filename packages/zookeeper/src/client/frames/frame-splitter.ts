/** This is enough to list more than 100,000 nodes. A larger length prefix is treated as corrupt data. */
const maxFrameBytes = 16 * 1024 * 1024;

/** Splits the byte stream of one connection into frames. Each frame starts with a four-byte length prefix. */
export class FrameSplitter {
  #chunks: Buffer[] = [];
  #bufferedBytes = 0;
  #neededBytes = 4;

  /** Returns the frames that this chunk completes, including their prefixes. Throws if a length is invalid. */
  push(chunk: Buffer): Buffer[] {
    this.#chunks.push(chunk);
    this.#bufferedBytes += chunk.length;
    if (this.#bufferedBytes < this.#neededBytes) return [];
    let rest = this.#chunks.length === 1 ? chunk : Buffer.concat(this.#chunks);
    const frames: Buffer[] = [];
    this.#neededBytes = firstFrameBytes(rest);
    while (rest.length >= this.#neededBytes) {
      frames.push(rest.subarray(0, this.#neededBytes));
      rest = rest.subarray(this.#neededBytes);
      this.#neededBytes = firstFrameBytes(rest);
    }
    this.#chunks = [rest];
    this.#bufferedBytes = rest.length;
    return frames;
  }
}

/** Returns the size of the first frame, or the size of the length prefix if even that is incomplete. */
function firstFrameBytes(bytes: Buffer): number {
  if (bytes.length < 4) return 4;
  const length = bytes.readInt32BE(0);
  if (length < 0 || length > maxFrameBytes) throw new RangeError(`the frame length ${length} is invalid`);
  return 4 + length;
}
