import { ProtocolError } from "../../transport/protocol-error.js";

const headerLength = 4;
const errorMarker = 0xff;
/** The first byte of an answer with which the server asks for a file of this machine. */
const fileMarker = 0xfb;
/** The longest error, in bytes. */
const longestError = 10_000;
/**
 * Bytes of memory that an answer may need in the driver. Keys have up to 1 kB, and an answer is a few rows, for `inspect` a few thousand.
 */
const most = 256 * 2 ** 20;
/** Bytes of memory that the driver needs for a packet. */
const each = 200;
/** Bytes of memory that it needs for each byte of a packet: one may be a column that is null, with its name in the row. */
const eachByte = 40;

/**
 * Checks the packets of one connection before the driver gets them. The driver accepts packets that are out of order, and keeps as much of
 * an answer as the server likes to send.
 */
export class MysqlReplyGuard {
  readonly #header = Buffer.alloc(headerLength);
  #filled = 0;
  /** Bytes until the next header. */
  #body = 0;
  #next = 0;
  #mustBeError = false;
  #begins = false;
  #greeted = false;
  #answered = false;
  #first = true;
  #kept = 0;

  /**
   * true: whatever the driver still sends ends the connection. It goes on by itself with the next step of what it was asked when an answer
   * comes late.
   */
  isGivenUp = false;

  /** To be called with whole packets that are sent. */
  ask(packets: Buffer): void {
    if (this.isGivenUp) throw new Error("the connection was given up");
    // A command begins with packet 0; with others, the server could make the driver begin to count anew.
    if (packets[3] === 0) this.#kept = 0;
    this.#answered = true;
    this.#first = true;
    for (let at = 0; at + headerLength <= packets.length; at += headerLength + packets.readUIntLE(at, 3)) {
      this.#next = (packets.readUInt8(at + 3) + 1) & 0xff;
    }
  }

  /** Returns the data. Throws `ProtocolError` if it is not an answer: none of it may be used then. */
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

  /** Checks the first byte of a packet, which says what it is. */
  #begin(marker: number | undefined): void {
    if (!this.#begins) return;
    this.#begins = false;
    if (this.#mustBeError && marker !== errorMarker) throw new ProtocolError("a packet came out of its order");
    if (this.#first && marker === fileMarker) throw new ProtocolError("the server asks for a file of this machine");
    this.#first = false;
  }

  #count(length: number, sequence: number): void {
    // Data that comes in clear behind the greeting would be taken for data that came over TLS.
    if (this.#greeted && !this.#answered) {
      throw new ProtocolError("the server did not wait for an answer to its greeting");
    }
    this.#greeted = true;
    this.#body = length;
    this.#kept += length * eachByte + each;
    if (this.#kept > most) throw new ProtocolError("the answer is longer than any");
    // The error with which a server ends a session may have any number.
    this.#mustBeError = sequence !== this.#next;
    if (this.#mustBeError && (length === 0 || length > longestError)) {
      throw new ProtocolError("a packet came out of its order");
    }
    this.#begins = length > 0;
    this.#next = (sequence + 1) & 0xff;
  }
}
