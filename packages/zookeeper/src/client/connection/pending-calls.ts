import { Instant, monotonicNow } from "@dlock/core/adapter";
import type { Answer } from "../protocol/answer.js";
import type { Operation } from "../protocol/operation.js";
import { refusal, ZooKeeperError } from "../protocol/zookeeper-error.js";

/** Bytes. Servers close the connection at a request of 1 MiB. */
const maxRequestSize = 1_000_000;
/** The server's code for a request that it does not know. */
const unimplemented = -6;

interface Call {
  /** The number of its request. */
  readonly xid: number;
  readonly sentAt: Instant;
  /** Settles the call. Throws if the answer cannot be read; the call then has none yet. */
  readonly settle: (answer: Answer) => void;
  readonly reject: (error: ZooKeeperError) => void;
}

/** The calls that were sent on one connection and have no answer yet. */
export class PendingCalls {
  /** Monotonic ms of the last answer. */
  lastAnswerAt: number = Number.NEGATIVE_INFINITY;
  /** The last transaction that the server had seen when it answered last. */
  lastZxid = 0n;
  readonly #sendRequest: (request: Buffer) => void;
  readonly #answered: (sentAt: Instant) => void;
  /** In the order in which they were sent. */
  readonly #calls: Call[] = [];
  /** The number of the next request. */
  #xid: number;

  /** `answered` is called for every answer, also for a refusal. */
  constructor(send: (request: Buffer) => void, answered: (sentAt: Instant) => void, firstXid: number = 1) {
    this.#sendRequest = send;
    this.#answered = answered;
    this.#xid = firstXid;
  }

  /** Monotonic ms at which the oldest call was sent; `undefined` if there is none. */
  get oldestSentAt(): number | undefined {
    return this.#calls[0]?.sentAt.at;
  }

  /**
   * Sends the request without waiting for the calls before it: the server answers in order. `succeeded` is called, and the
   * answer read, before anything is handled that the server sent later. Rejects with `BAD_ARGUMENTS` if the request is too long.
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
      // Negative numbers have meanings of their own.
      this.#xid = (xid + 1) & 0x7fffffff;
      request.writeInt32BE(xid, 4);
      this.#calls.push({ xid, sentAt, settle, reject });
      this.#sendRequest(request);
    });
  }

  /** Gives the answer to the oldest call. Throws if it is another call's, or cannot be read. */
  settle(answer: Answer): void {
    // Servers before 3.5 say that they do not know a request before they have answered those that came earlier. Then they hang up.
    const place = answer.code === unimplemented ? this.#calls.findIndex(({ xid }) => xid === answer.xid) : 0;
    const call = this.#calls[place];
    if (call?.xid !== answer.xid) throw new RangeError("an answer that nobody waits for");
    call.settle(answer);
    this.#calls.splice(place, 1);
    this.lastAnswerAt = monotonicNow();
    this.lastZxid = answer.zxid;
    this.#answered(call.sentAt);
  }

  /** Call this when the connection has closed for that reason. Nobody knows if the calls arrived. */
  rejectAll(reason: Error): void {
    const error = unanswered(reason);
    for (const { reject } of this.#calls.splice(0)) reject(error);
  }
}

/** The error for calls that get no answer. */
function unanswered(reason: Error): ZooKeeperError {
  const options = { cause: reason };
  if (!(reason instanceof ZooKeeperError)) {
    return new ZooKeeperError("CONNECTION_LOSS", "the connection broke before the answer", options);
  }
  // Its message begins with its reason, which would stand there twice.
  const what = reason.message.slice(`${reason.reason}: `.length);
  return new ZooKeeperError(reason.reason, `${what}, before the answer`, options);
}
