import { LockConfigError } from "@dlock/core";
import { ProtocolError } from "../../transport/protocol-error.js";
import { MessageReader } from "./message.js";

/** The kinds of messages that may come. Nothing is copied, and no answer comes in pages. */
const known = "123ACDEIKNRSTZnt";
/** The kinds that may come at any time, without a question. */
const unasked = "AENS";
/** The kinds with which a statement ends: complete, failed, empty, suspended, closed. */
const ends = "CEI3";
/** The kinds that the driver keeps until the reply is complete. */
const kept = "123CDEIRTnt";
/** Bytes that the driver needs for a message beside those of the message. */
const each = 200;
/** Bytes that the driver needs for each column of a row. */
const eachColumn = 50;
/** The largest number of steps of a log-in. */
const longestLogin = 10;
const headerLength = 5;
/** Bytes of a message, and of a reply, at most. Keys have up to 1 kB, and a reply is a few rows, for `inspect` a few thousand. */
const longest = 16 * 2 ** 20;
const most = 64 * 2 ** 20;
const nothing = Buffer.alloc(0);
/** The log-in that is bound to the certificate of the server. */
const bound = "SCRAM-SHA-256-PLUS\0";

/**
 * Checks the messages of one connection before the driver gets them. The driver believes every length, and takes any message for the answer
 * to its last question.
 */
export class PostgresReplyGuard {
  readonly #reader = new MessageReader();
  readonly #mustBind: boolean;
  #isBound = false;
  #hasStarted = false;
  #parts: Buffer[] = [];
  #size = 0;
  /** Bytes that the next message needs to be complete. */
  #needed = headerLength;
  /** The number of requests without an answer; the start-up message is the first. */
  #asked = 1;
  #ended = true;
  #steps = 0;
  #kept = 0;
  /** The number of columns in the rows of the present statement. */
  #columns = 0;

  /** The body of the message by which a session can be cancelled: its process id and its secret key. */
  backendKey: Buffer | undefined;

  /** `mustBind`: the log-in has to be bound to the certificate of the server. */
  constructor(mustBind = false) {
    this.#mustBind = mustBind;
  }

  /** Throws `LockConfigError` if the log-in has to be bound and was not: a server may let a client in without asking for a log-in. */
  checkBinding(): void {
    if (!this.#mustBind || this.#isBound) return;
    const accepted =
      "a server that binds the log-in to its certificate (SCRAM-SHA-256 over TLS); channel_binding=prefer does without where there is none";
    throw new LockConfigError("channel_binding", "require", accepted);
  }

  /** To be called with whole messages that are about to be sent. Throws as `checkBinding` does for a password, or a part of a log-in. */
  ask(messages: Buffer): void {
    // The start-up message has no kind.
    if (!this.#hasStarted) return void (this.#hasStarted = true);
    if (this.#mustBind && kindAt(messages, 0) === "p") {
      // The first message of a log-in says which one it is.
      this.#isBound ||= messages.toString("latin1", headerLength, headerLength + bound.length) === bound;
      this.checkBinding();
    }
    for (let at = 0; at + headerLength <= messages.length; at += 1 + Math.max(4, messages.readUInt32BE(at + 1))) {
      if ("QS".includes(kindAt(messages, at))) this.#asked++;
    }
  }

  /**
   * Returns the messages that are complete by now. Throws `ProtocolError` if one of them is not an answer: none of them may be used then.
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
        throw noAnswer(`a malformed message of the kind ${JSON.stringify(kind)}`);
      }
      if (kind === "K") this.backendKey = Buffer.from(all.subarray(at + headerLength, end));
      if ("DT".includes(kind)) this.#row(kind, all.readUInt16BE(at + headerLength));
      this.#complete(kind, end - at);
      at = end;
    }
    this.#parts = [all.subarray(at)];
    this.#size = all.length - at;
    return all.subarray(0, at);
  }

  #begin(kind: string, length: number): void {
    if (!known.includes(kind)) throw noAnswer(`a message of the kind ${JSON.stringify(kind)}`);
    if (length < 4 || length > longest) throw noAnswer(`a message of ${length} bytes`);
    if (this.#asked === 0 && !unasked.includes(kind)) throw new ProtocolError("an answer that nobody had asked for");
  }

  /** The driver copies the names of all columns for each row, whatever is in it. */
  #row(kind: string, columns: number): void {
    if (kind === "T") this.#columns = columns;
    else if (columns !== this.#columns) throw noAnswer(`a row of ${columns} columns, not ${this.#columns}`);
    else this.#kept += columns * eachColumn;
  }

  #complete(kind: string, length: number): void {
    if (kept.includes(kind)) this.#kept += length + each;
    if (kind === "R" && ++this.#steps > longestLogin) throw noAnswer("a log-in without end");
    if (this.#kept > most) throw new ProtocolError(`an answer of more than ${most} bytes`);
    if (ends.includes(kind)) this.#ended = true;
    if (kind !== "Z") return;
    if (!this.#ended) throw new ProtocolError("the answer to a statement ended before the statement");
    this.#asked--;
    this.#kept = 0;
    this.#steps = longestLogin;
    this.#ended = false;
  }
}

function noAnswer(what: string): ProtocolError {
  return new ProtocolError(`not an answer of PostgreSQL: ${what}`);
}

function kindAt(messages: Buffer, at: number): string {
  return String.fromCharCode(messages[at] ?? 0);
}
