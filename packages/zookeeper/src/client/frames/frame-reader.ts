/**
 * Reads the values of one frame in order. Lengths from the server are not trusted: a negative length, or a value that
 * extends past the end of the frame, throws a `RangeError`.
 */
export class FrameReader {
  readonly #frame: Buffer;
  #offset: number;

  constructor(frame: Buffer) {
    this.#frame = frame;
    // Skip the frame's length prefix.
    this.#offset = 4;
  }

  int(): number {
    const value = this.#frame.readInt32BE(this.#offset);
    this.#offset += 4;
    return value;
  }

  long(): bigint {
    const value = this.#frame.readBigInt64BE(this.#offset);
    this.#offset += 8;
    return value;
  }

  flag(): boolean {
    return this.#frame[this.#skip(1)] === 1;
  }

  text(): string {
    const length = this.#length();
    const start = this.#skip(length);
    return this.#frame.toString("utf8", start, start + length);
  }

  /** Returns a view into the frame, without copying. */
  data(): Uint8Array {
    const length = this.#length();
    const start = this.#skip(length);
    return this.#frame.subarray(start, start + length);
  }

  list<Item>(read: () => Item): Item[] {
    const items: Item[] = [];
    for (let remaining = this.#length(); remaining > 0; remaining--) items.push(read());
    return items;
  }

  skip(size: number): this {
    this.#skip(size);
    return this;
  }

  /** Advances by `size` bytes and returns the previous offset. */
  #skip(size: number): number {
    const start = this.#offset;
    if (start + size > this.#frame.length) throw new RangeError("a value extends past the end of its frame");
    this.#offset += size;
    return start;
  }

  #length(): number {
    const length = this.int();
    if (length < -1) throw new RangeError("a value has a negative length");
    // -1 means null.
    return Math.max(length, 0);
  }
}
