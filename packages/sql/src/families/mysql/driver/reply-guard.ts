import { ProtocolError } from "../../transport/protocol-error.js";

const headerLength = 4;
const errorMarker = 0xff;
/** The first byte of a LOCAL INFILE request, with which the server requests a file from the client. */
const fileMarker = 0xfb;
const longestError = 10_000;
/**
 * Limits the memory that one reply may use in the driver. Real replies are far smaller: keys have up to 1 kB, and a
 * reply has a few rows, or a few thousand for `inspect`.
 */
const most = 256 * 2 ** 20;
/** The driver's estimated memory overhead for each packet. */
const each = 200;
/**
 * The driver's worst-case memory use per packet byte: one byte can encode a NULL column, which becomes a named
 * property.
 */
const eachByte = 40;

/**
 * Validates a connection's packets before the driver sees them. On its own, the driver accepts packets that are out of
 * sequence, and buffers a reply of any size.
 */
export class MysqlReplyGuard {
  readonly #header = Buffer.alloc(headerLength);
  #filled = 0;
  /** The number of bytes left until the next header. */
  #body = 0;
  #next = 0;
  #mustBeError = false;
  #begins = false;
  #greeted = false;
  #answered = false;
  #first = true;
  #kept = 0;
  #isAbandoned = false;

  /**
   * Makes any further write fail the connection. Otherwise, a late reply would cause the driver to send the next step
   * of a call that has already been abandoned.
   */
  abandon(): void {
    this.#isAbandoned = true;
  }

  /** Records complete outgoing packets, to work out which sequence ID the reply must have. */
  ask(packets: Buffer): void {
    if (this.#isAbandoned) throw new Error("the connection was abandoned");
    // Reset the memory count only for a new command, which starts with sequence ID 0. The server can provoke other
    // packets from the driver, and could use them to evade the limit.
    if (packets[3] === 0) this.#kept = 0;
    this.#answered = true;
    this.#first = true;
    for (let at = 0; at + headerLength <= packets.length; at += headerLength + packets.readUIntLE(at, 3)) {
      this.#next = (packets.readUInt8(at + 3) + 1) & 0xff;
    }
  }

  /**
   * Validates incoming data and returns it unchanged. Throws `ProtocolError` if any of it is invalid, in which case all
   * of it must be discarded.
   */
  take(received: Buffer): Buffer {
    for (let at = 0; at < received.length;) {
      if (this.#body > 0) {
        this.#begin(received[at]);
        const passed = Math.min(this.#body, received.length - at);
        this.#body -= passed;
        at += passed;
        continue;
      }
      const copied = received.copy(this.#header, this.#filled, at);
      this.#filled += copied;
      at += copied;
      if (this.#filled < headerLength) break;
      this.#filled = 0;
      this.#count(this.#header.readUIntLE(0, 3), this.#header.readUInt8(3));
    }
    return received;
  }

  /** Checks the first byte of a packet's body, which identifies the packet type. */
  #begin(marker: number | undefined): void {
    if (!this.#begins) return;
    this.#begins = false;
    if (this.#mustBeError && marker !== errorMarker) throw new ProtocolError("a packet arrived out of sequence");
    if (this.#first && marker === fileMarker) throw new ProtocolError("the server requested a local file");
    this.#first = false;
  }

  #count(length: number, sequence: number): void {
    // Plaintext injected after the greeting would be mistaken for data that arrived over TLS.
    if (this.#greeted && !this.#answered) {
      throw new ProtocolError("the server did not wait for a reply to its greeting");
    }
    this.#greeted = true;
    this.#body = length;
    this.#kept += length * eachByte + each;
    if (this.#kept > most) throw new ProtocolError("the reply is too large");
    // Only an error packet may be out of sequence: the error with which a server ends a session can have any ID.
    this.#mustBeError = sequence !== this.#next;
    if (this.#mustBeError && (length === 0 || length > longestError)) {
      throw new ProtocolError("a packet arrived out of sequence");
    }
    this.#begins = length > 0;
    this.#next = (sequence + 1) & 0xff;
  }
}
