import { LockConfigError } from "@dlock/core";
import { ProtocolError } from "../../transport/error-code.js";
import { MessageReader } from "./message.js";

/** The message types that the server may send. dlock uses neither COPY nor cursors, so their messages are excluded. */
const allowedTypes = "123ACDEIKNRSTZnt";
/** The message types that may arrive at any time, even with no request in flight. */
const asyncTypes = "AENS";
/** The message types that end a statement: CommandComplete, ErrorResponse, EmptyQueryResponse and CloseComplete. */
const statementEndTypes = "CEI3";
/** The message types that the driver buffers until the reply is complete. */
const bufferedTypes = "123CDEIRTnt";
/** The driver's estimated memory overhead for each message. */
const messageOverheadBytes = 200;
/** The driver's estimated memory overhead for each column of a row. */
const columnOverheadBytes = 50;
const maxLoginSteps = 10;
const headerLength = 5;
// Real messages and replies are far smaller than these limits: keys have up to 1 kB, and a reply has a few rows, or a
// few thousand for `inspect`.
const maxMessageBytes = 16 * 2 ** 20;
const maxReplyMemoryBytes = 64 * 2 ** 20;
const emptyBuffer = Buffer.alloc(0);
/** The SASL mechanism that uses channel binding, which ties the login to the server's certificate. */
const channelBindingMechanism = "SCRAM-SHA-256-PLUS\0";

/**
 * Validates a connection's messages before the driver sees them. On its own, the driver trusts every length field, and
 * treats any message as the reply to its latest request.
 */
export class PostgresReplyGuard {
  readonly #reader = new MessageReader();
  readonly #mustBind: boolean;
  #isBound = false;
  #hasStarted = false;
  #parts: Buffer[] = [];
  #size = 0;
  /** The number of bytes that must be buffered before parsing can continue. */
  #neededBytes = headerLength;
  /** The number of requests awaiting a reply. It starts at 1 for the startup message. */
  #pendingRequests = 1;
  #hasStatementEnded = true;
  #loginSteps = 0;
  #replyMemoryBytes = 0;
  /** The number of columns in the current statement's rows. */
  #columns = 0;
  #backendKey: Buffer | undefined;

  constructor(mustBind = false) {
    this.#mustBind = mustBind;
  }

  /** The session's process ID and secret key, as needed for a cancel request. */
  get backendKey(): Buffer | undefined {
    return this.#backendKey;
  }

  /**
   * Throws `LockConfigError` if channel binding is required but was not used. This must also be checked after
   * connecting, because a server can accept a client without any authentication.
   */
  checkBinding(): void {
    if (!this.#mustBind || this.#isBound) return;
    const accepted =
      "a server that supports channel binding (SCRAM-SHA-256 over TLS). Set channel_binding=prefer to make it optional";
    throw new LockConfigError("channel_binding", "require", accepted);
  }

  /**
   * Records complete outgoing messages. Throws `LockConfigError` instead of letting credentials be sent without the
   * required channel binding.
   */
  onSend(messages: Buffer): void {
    // The startup message has no type byte, and is already counted.
    if (!this.#hasStarted) {
      this.#hasStarted = true;
      return;
    }
    if (this.#mustBind && typeAt(messages, 0) === "p") {
      // The first authentication message names the mechanism.
      this.#isBound ||=
        messages.toString("latin1", headerLength, headerLength + channelBindingMechanism.length) ===
        channelBindingMechanism;
      this.checkBinding();
    }
    for (let at = 0; at + headerLength <= messages.length; at += 1 + Math.max(4, messages.readUInt32BE(at + 1))) {
      if ("QS".includes(typeAt(messages, at))) this.#pendingRequests += 1;
    }
  }

  /**
   * Buffers incoming data and returns the messages that are now complete. Throws `ProtocolError` if any of them is
   * invalid, in which case all of them must be discarded.
   */
  onReceive(received: Buffer): Buffer {
    this.#parts.push(received);
    this.#size += received.length;
    if (this.#size < this.#neededBytes) return emptyBuffer;
    const all = this.#parts.length === 1 ? received : Buffer.concat(this.#parts);
    let at = 0;
    this.#neededBytes = headerLength;
    while (all.length - at >= headerLength) {
      const [type, end] = [typeAt(all, at), at + 1 + all.readUInt32BE(at + 1)];
      this.#checkHeader(type, end - at - 1);
      if (end > all.length) {
        this.#neededBytes = end - at;
        break;
      }
      if (!this.#reader.isWellFormed(type, all, at + headerLength, end)) {
        throw invalidReply(`a malformed message of type ${JSON.stringify(type)}`);
      }
      if (type === "K") this.#backendKey = Buffer.from(all.subarray(at + headerLength, end));
      if ("DT".includes(type)) this.#checkRow(type, all.readUInt16BE(at + headerLength));
      this.#recordMessage(type, end - at);
      at = end;
    }
    this.#parts = [all.subarray(at)];
    this.#size = all.length - at;
    return all.subarray(0, at);
  }

  #checkHeader(type: string, length: number): void {
    if (!allowedTypes.includes(type)) throw invalidReply(`a message of type ${JSON.stringify(type)}`);
    if (length < 4 || length > maxMessageBytes) throw invalidReply(`a message of ${length} bytes`);
    if (this.#pendingRequests === 0 && !asyncTypes.includes(type)) {
      throw new ProtocolError("the server sent a reply without a request");
    }
  }

  /** Counts a row's memory by column, because the driver creates a property for each column even if it is empty. */
  #checkRow(type: string, columns: number): void {
    if (type === "T") this.#columns = columns;
    else if (columns !== this.#columns) throw invalidReply(`a row of ${columns} columns, not ${this.#columns}`);
    else this.#replyMemoryBytes += columns * columnOverheadBytes;
  }

  #recordMessage(type: string, length: number): void {
    if (bufferedTypes.includes(type)) this.#replyMemoryBytes += length + messageOverheadBytes;
    if (type === "R") {
      this.#loginSteps += 1;
      if (this.#loginSteps > maxLoginSteps) throw invalidReply("too many authentication steps");
    }
    if (this.#replyMemoryBytes > maxReplyMemoryBytes) {
      throw new ProtocolError(`the reply is larger than ${maxReplyMemoryBytes} bytes`);
    }
    if (statementEndTypes.includes(type)) this.#hasStatementEnded = true;
    if (type !== "Z") return;
    if (!this.#hasStatementEnded) throw new ProtocolError("the reply ended before its statement completed");
    this.#pendingRequests -= 1;
    this.#replyMemoryBytes = 0;
    this.#loginSteps = maxLoginSteps;
    this.#hasStatementEnded = false;
  }
}

function invalidReply(reason: string): ProtocolError {
  return new ProtocolError(`not a valid PostgreSQL reply: ${reason}`);
}

function typeAt(messages: Buffer, at: number): string {
  return String.fromCharCode(messages[at] ?? 0);
}
