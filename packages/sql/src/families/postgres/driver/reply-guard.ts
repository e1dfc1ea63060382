import { LockConfigError } from "@dlock/core";
import { ProtocolError } from "../../transport/protocol-error.js";
import { MessageReader } from "./message.js";

/** The message types that the server may send. dlock uses neither COPY nor cursors, so their messages are excluded. */
const known = "123ACDEIKNRSTZnt";
/** The message types that may arrive at any time, even with no request in flight. */
const unasked = "AENS";
/** The message types that end a statement: CommandComplete, ErrorResponse, EmptyQueryResponse and CloseComplete. */
const ends = "CEI3";
/** The message types that the driver buffers until the reply is complete. */
const kept = "123CDEIRTnt";
/** The driver's estimated memory overhead for each message. */
const each = 200;
/** The driver's estimated memory overhead for each column of a row. */
const eachColumn = 50;
const longestLogin = 10;
const headerLength = 5;
// Real messages and replies are far smaller than these limits: keys have up to 1 kB, and a reply has a few rows, or a
// few thousand for `inspect`.
const longest = 16 * 2 ** 20;
const most = 64 * 2 ** 20;
const nothing = Buffer.alloc(0);
/** The SASL mechanism that uses channel binding, which ties the login to the server's certificate. */
const bound = "SCRAM-SHA-256-PLUS\0";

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
  #needed = headerLength;
  /** The number of requests awaiting a reply. It starts at 1 for the startup message. */
  #asked = 1;
  #ended = true;
  #steps = 0;
  #kept = 0;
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
  ask(messages: Buffer): void {
    // The startup message has no type byte, and is already counted.
    if (!this.#hasStarted) {
      this.#hasStarted = true;
      return;
    }
    if (this.#mustBind && kindAt(messages, 0) === "p") {
      // The first authentication message names the mechanism.
      this.#isBound ||= messages.toString("latin1", headerLength, headerLength + bound.length) === bound;
      this.checkBinding();
    }
    for (let at = 0; at + headerLength <= messages.length; at += 1 + Math.max(4, messages.readUInt32BE(at + 1))) {
      if ("QS".includes(kindAt(messages, at))) this.#asked += 1;
    }
  }

  /**
   * Buffers incoming data and returns the messages that are now complete. Throws `ProtocolError` if any of them is
   * invalid, in which case all of them must be discarded.
   */
  take(received: Buffer): Buffer {
    this.#parts.push(received);
    this.#size += received.length;
    if (this.#size < this.#needed) return nothing;
    const all = this.#parts.length === 1 ? received : Buffer.concat(this.#parts);
    let at = 0;
    this.#needed = headerLength;
    while (all.length - at >= headerLength) {
      const [kind, end] = [kindAt(all, at), at + 1 + all.readUInt32BE(at + 1)];
      this.#begin(kind, end - at - 1);
      if (end > all.length) {
        this.#needed = end - at;
        break;
      }
      if (!this.#reader.isMessage(kind, all, at + headerLength, end)) {
        throw noAnswer(`a malformed message of type ${JSON.stringify(kind)}`);
      }
      if (kind === "K") this.#backendKey = Buffer.from(all.subarray(at + headerLength, end));
      if ("DT".includes(kind)) this.#row(kind, all.readUInt16BE(at + headerLength));
      this.#complete(kind, end - at);
      at = end;
    }
    this.#parts = [all.subarray(at)];
    this.#size = all.length - at;
    return all.subarray(0, at);
  }

  #begin(kind: string, length: number): void {
    if (!known.includes(kind)) throw noAnswer(`a message of type ${JSON.stringify(kind)}`);
    if (length < 4 || length > longest) throw noAnswer(`a message of ${length} bytes`);
    if (this.#asked === 0 && !unasked.includes(kind))
      throw new ProtocolError("the server sent a reply without a request");
  }

  /** Counts a row's memory by column, because the driver creates a property for each column even if it is empty. */
  #row(kind: string, columns: number): void {
    if (kind === "T") this.#columns = columns;
    else if (columns !== this.#columns) throw noAnswer(`a row of ${columns} columns, not ${this.#columns}`);
    else this.#kept += columns * eachColumn;
  }

  #complete(kind: string, length: number): void {
    if (kept.includes(kind)) this.#kept += length + each;
    if (kind === "R") {
      this.#steps += 1;
      if (this.#steps > longestLogin) throw noAnswer("too many authentication steps");
    }
    if (this.#kept > most) throw new ProtocolError(`the reply is larger than ${most} bytes`);
    if (ends.includes(kind)) this.#ended = true;
    if (kind !== "Z") return;
    if (!this.#ended) throw new ProtocolError("the reply ended before its statement completed");
    this.#asked -= 1;
    this.#kept = 0;
    this.#steps = longestLogin;
    this.#ended = false;
  }
}

function noAnswer(what: string): ProtocolError {
  return new ProtocolError(`not a valid PostgreSQL reply: ${what}`);
}

function kindAt(messages: Buffer, at: number): string {
  return String.fromCharCode(messages[at] ?? 0);
}
