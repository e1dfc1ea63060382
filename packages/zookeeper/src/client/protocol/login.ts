import { FrameReader } from "../frames/frame-reader.js";
import { codes } from "./operation-codes.js";
import { RequestWriter } from "./request-writer.js";

/** A session as its client knows it. */
export interface SessionTicket {
  /** 0 asks for a new session. */
  readonly id: bigint;
  /** The secret that the server gave out with the id. */
  readonly password: Uint8Array;
  /** The session timeout in ms: the one to ask for, or the one that the server chose. */
  readonly timeout: number;
}

/** One identity of the client. */
export interface Identity {
  readonly scheme: string;
  readonly auth: Uint8Array;
}

/** The number of every `authRequest`. */
const authXid = -4;

/** Returns the ticket that asks for a new session. */
export function newSession(timeout: number): SessionTicket {
  return { id: 0n, password: new Uint8Array(16), timeout };
}

/** Returns the first request on a connection, which asks for a session. It has no number. */
export function loginRequest({ id, password, timeout }: SessionTicket): Buffer {
  // A server that had not seen the transaction `lastSeen` would hang up. After a restore from a backup that is so for all of them.
  const [version, lastSeen] = [0, 0n];
  const request = new RequestWriter().int(version).long(lastSeen).int(timeout).long(id).data(password);
  // We do not want a session that only reads. If that is not said, the server writes a line about it to its log.
  return request.flag(false).end();
}

/** Reads the answer to `loginRequest`. A `timeout` of 0 means that the session has expired. */
export function readGreeting(frame: Buffer): SessionTicket {
  const greeting = new FrameReader(frame).skip(4);
  const [timeout, id] = [greeting.int(), greeting.long()];
  // A copy, as the frame is a part of a larger buffer.
  return { timeout, id, password: Uint8Array.from(greeting.data()) };
}

/** Returns the request for one step of a SASL exchange. */
export function saslRequest(token: Uint8Array): Buffer {
  return new RequestWriter(codes.sasl).data(token).end();
}

/** Returns the request that proves an identity. */
export function authRequest({ scheme, auth }: Identity): Buffer {
  const request = new RequestWriter(codes.auth).int(0).text(scheme).data(auth).end();
  request.writeInt32BE(authXid, 4);
  return request;
}
