import { ProtocolError } from "../../transport/error-code.js";

const headerLength = 4;
const errorMarker = 0xff;
/** The first byte of a LOCAL INFILE request, with which the server requests a file from the client. */
const localInfileMarker = 0xfb;
const maxErrorBytes = 10_000;
/**
 * Limits the memory that one reply may use in the driver. Real replies are far smaller: keys have up to 1 kB, and a
 * reply has a few rows, or a few thousand for `inspect`.
 */
const maxReplyMemoryBytes = 256 * 2 ** 20;
/** The driver's estimated memory overhead for each packet. */
const packetOverheadBytes = 200;
/**
 * The driver's worst-case memory use per packet byte: one byte can encode a NULL column, which becomes a named
 * property.
 */
const memoryPerByte = 40;

/**
 * Validates a connection's packets before the driver sees them. On its own, the driver accepts packets that are out of
 * sequence, and buffers a reply of any size.
 */
export class MysqlReplyGuard {
  readonly #header = Buffer.alloc(headerLength);
  #headerBytes = 0;
  /** The number of bytes left until the next header. */
  #bodyRemaining = 0;
  #nextSequenceId = 0;
  #mustBeError = false;
  #isAtBodyStart = false;
  #hasGreeting = false;
  #hasSent = false;
  #isFirstPacket = true;
  #replyMemoryBytes = 0;
  #isAbandoned = false;

  /**
   * Makes any further write fail the connection. Otherwise, a late reply would cause the driver to send the next step
   * of a call that has already been abandoned.
   */
  abandon(): void {
    this.#isAbandoned = true;
  }

  /** Records complete outgoing packets, to work out which sequence ID the reply must have. */
  onSend(packets: Buffer): void {
    if (this.#isAbandoned) throw new Error("the connection was abandoned");
    // Reset the memory count only for a new command, which starts with sequence ID 0. The server can provoke other
    // packets from the driver, and could use them to evade the limit.
    if (packets[3] === 0) this.#replyMemoryBytes = 0;
    this.#hasSent = true;
    this.#isFirstPacket = true;
    for (let at = 0; at + headerLength <= packets.length; at += headerLength + packets.readUIntLE(at, 3)) {
      this.#nextSequenceId = (packets.readUInt8(at + 3) + 1) & 0xff;
    }
  }

  /**
   * Validates incoming data and returns it unchanged. Throws `ProtocolError` if any of it is invalid, in which case all
   * of it must be discarded.
   */
  onReceive(received: Buffer): Buffer {
    for (let at = 0; at < received.length;) {
      if (this.#bodyRemaining > 0) {
        this.#checkMarker(received[at]);
        const consumed = Math.min(this.#bodyRemaining, received.length - at);
        this.#bodyRemaining -= consumed;
        at += consumed;
        continue;
      }
      const copied = received.copy(this.#header, this.#headerBytes, at);
      this.#headerBytes += copied;
      at += copied;
      if (this.#headerBytes < headerLength) break;
      this.#headerBytes = 0;
      this.#checkHeader(this.#header.readUIntLE(0, 3), this.#header.readUInt8(3));
    }
    return received;
  }

  /** Checks the first byte of a packet's body, which identifies the packet type. */
  #checkMarker(marker: number | undefined): void {
    if (!this.#isAtBodyStart) return;
    this.#isAtBodyStart = false;
    if (this.#mustBeError && marker !== errorMarker) throw new ProtocolError("a packet arrived out of sequence");
    if (this.#isFirstPacket && marker === localInfileMarker) {
      throw new ProtocolError("the server requested a local file");
    }
    this.#isFirstPacket = false;
  }

  #checkHeader(length: number, sequence: number): void {
    // Plaintext injected after the greeting would be mistaken for data that arrived over TLS.
    if (this.#hasGreeting && !this.#hasSent) {
      throw new ProtocolError("the server did not wait for a reply to its greeting");
    }
    this.#hasGreeting = true;
    this.#bodyRemaining = length;
    this.#replyMemoryBytes += length * memoryPerByte + packetOverheadBytes;
    if (this.#replyMemoryBytes > maxReplyMemoryBytes) throw new ProtocolError("the reply is too large");
    // Only an error packet may be out of sequence: the error with which a server ends a session can have any ID.
    this.#mustBeError = sequence !== this.#nextSequenceId;
    if (this.#mustBeError && (length === 0 || length > maxErrorBytes)) {
      throw new ProtocolError("a packet arrived out of sequence");
    }
    this.#isAtBodyStart = length > 0;
    this.#nextSequenceId = (sequence + 1) & 0xff;
  }
}
