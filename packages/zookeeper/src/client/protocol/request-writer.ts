export const codes = {
  closeSession: -11,
  create: 1,
  delete: 2,
  exists: 3,
  getData: 4,
  setData: 5,
  getAcl: 6,
  sync: 9,
  getChildren: 12,
  check: 13,
  multi: 14,
  auth: 100,
  sasl: 102,
  getEphemerals: 103,
} as const;

/**
 * Containers need their own opcode. If `create` were used, the server would never clean the container up, and the
 * digest of its transaction log would be corrupted.
 */
export const createContainer = 19;

/** One UTF-16 code unit of a string takes at most three bytes in UTF-8. */
const maxBytesPerCodeUnit = 3;
/** Most requests fit into this many bytes. */
const initialBytes = 256;

/** Encodes one request in ZooKeeper's wire format: length prefix, xid, opcode, and then the fields. */
export class RequestWriter {
  #bytes = Buffer.allocUnsafe(initialBytes);
  #size = 0;

  /** Without an opcode, the request has no xid either. Only the connect request has that form. */
  constructor(code?: number) {
    // These zeros are placeholders. `end` fills in the length, and the xid is filled in when the request is sent.
    this.int(0);
    if (code !== undefined) this.int(0).int(code);
  }

  int(value: number): this {
    this.#reserve(4);
    this.#size = this.#bytes.writeInt32BE(value, this.#size);
    return this;
  }

  long(value: bigint): this {
    this.#reserve(8);
    this.#size = this.#bytes.writeBigInt64BE(value, this.#size);
    return this;
  }

  flag(value: boolean): this {
    this.#reserve(1);
    this.#size = this.#bytes.writeUInt8(value ? 1 : 0, this.#size);
    return this;
  }

  text(value: string): this {
    this.#reserve(4 + maxBytesPerCodeUnit * value.length);
    const length = this.#bytes.write(value, this.#size + 4);
    this.#size = this.#bytes.writeInt32BE(length, this.#size) + length;
    return this;
  }

  data(value: Uint8Array): this {
    this.int(value.length).#reserve(value.length);
    this.#bytes.set(value, this.#size);
    this.#size += value.length;
    return this;
  }

  /** Returns the encoded request. The writer must not be used afterwards. */
  end(): Buffer {
    this.#bytes.writeInt32BE(this.#size - 4, 0);
    return this.#bytes.subarray(0, this.#size);
  }

  #reserve(size: number): void {
    const needed = this.#size + size;
    if (needed <= this.#bytes.length) return;
    const larger = Buffer.allocUnsafe(2 * needed);
    this.#bytes.copy(larger, 0, 0, this.#size);
    this.#bytes = larger;
  }
}
