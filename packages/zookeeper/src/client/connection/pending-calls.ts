import { Instant, monotonicNow } from "@dlock/core/adapter";
import type { Answer } from "../protocol/answer.js";
import type { Operation } from "../protocol/operation.js";
import { refusal, ZooKeeperError } from "../protocol/zookeeper-error.js";

/** Servers close the connection when a request reaches 1 MiB. */
const maxRequestSize = 1_000_000;
/** The error code for an operation that the server does not support. */
const unimplemented = -6;

interface Call {
  /** The request id. */
  readonly xid: number;
  readonly sentAt: Instant;
  /** Settles the call. Throws if the reply is malformed, and the call then stays pending. */
  readonly settle: (answer: Answer) => void;
  readonly reject: (error: ZooKeeperError) => void;
}

/** The requests that were sent on one connection and are waiting for their replies. */
export class PendingCalls {
  #lastAnswerAt: number = Number.NEGATIVE_INFINITY;
  #lastZxid = 0n;
  readonly #sendRequest: (request: Buffer) => void;
  readonly #answered: (sentAt: Instant) => void;
  /** Oldest first. */
  readonly #calls: Call[] = [];
  #xid: number;

  /** `onReply` is called for every reply, including error replies. */
  constructor(send: (request: Buffer) => void, answered: (sentAt: Instant) => void, firstXid: number = 1) {
    this.#sendRequest = send;
    this.#answered = answered;
    this.#xid = firstXid;
  }

  get lastAnswerAt(): number {
    return this.#lastAnswerAt;
  }

  /** The zxid (transaction id) in the most recent reply. */
  get lastZxid(): bigint {
    return this.#lastZxid;
  }

  /** The send time of the oldest pending request, or `undefined` if no request is pending. */
  get oldestSentAt(): number | undefined {
    return this.#calls[0]?.sentAt.at;
  }

  /**
   * Sends the request immediately. Pipelining is safe because the server replies in order. The reply is parsed and
   * `onSuccess` is called before any later frame is handled. Rejects with `BAD_ARGUMENTS` if the request is too large.
   */
  send<Result>(
    { name, request, read }: Operation<Result>,
    succeeded: (sentAt: Instant) => void = () => {},
  ): Promise<Result> {
    if (request.length > maxRequestSize) {
      return Promise.reject(new ZooKeeperError("BAD_ARGUMENTS", `${name} is too long`, { noEffect: true }));
    }
    return new Promise((resolve, reject) => {
      const sentAt = new Instant();
      const settle = ({ code, body, zxid }: Answer): void => {
        if (code !== 0) return reject(refusal(code, name));
        resolve(read(body, zxid));
        succeeded(sentAt);
      };
      const xid = this.#xid;
      // Wrap around to 0, because the protocol reserves negative ids.
      this.#xid = (xid + 1) & 0x7fffffff;
      request.writeInt32BE(xid, 4);
      this.#calls.push({ xid, sentAt, settle, reject });
      this.#sendRequest(request);
    });
  }

  /** Settles the oldest call with the reply. Throws if the reply is malformed or belongs to another call. */
  settle(answer: Answer): void {
    // Servers before 3.5 reject an unknown operation ahead of their replies to earlier requests, and then disconnect.
    const place = answer.code === unimplemented ? this.#calls.findIndex(({ xid }) => xid === answer.xid) : 0;
    const call = this.#calls[place];
    if (call?.xid !== answer.xid) throw new RangeError("the server sent a reply that matches no pending request");
    call.settle(answer);
    this.#calls.splice(place, 1);
    this.#lastAnswerAt = monotonicNow();
    this.#lastZxid = answer.zxid;
    this.#answered(call.sentAt);
  }

  /** Rejects the pending calls after the connection has closed. Their outcome is unknown. */
  rejectAll(reason: Error): void {
    const error = unanswered(reason);
    for (const { reject } of this.#calls.splice(0)) reject(error);
  }
}

function unanswered(reason: Error): ZooKeeperError {
  const options = { cause: reason };
  if (!(reason instanceof ZooKeeperError)) {
    return new ZooKeeperError("CONNECTION_LOSS", "the connection closed before the reply arrived", options);
  }
  // The constructor prefixes the message with the reason, so strip the existing prefix.
  const what = reason.message.slice(`${reason.reason}: `.length);
  return new ZooKeeperError(reason.reason, `${what}, before the reply arrived`, options);
}
