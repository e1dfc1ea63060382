import { FrameReader } from "../frames/frame-reader.js";
import { codes, RequestWriter } from "./request-writer.js";

/** The values with which a client opens or resumes a session. */
export interface SessionCredentials {
  /** 0 requests a new session. */
  readonly id: bigint;
  /** The secret that the server issued with the id. */
  readonly password: Uint8Array;
  /** The session timeout that the client requests, or that the server has negotiated. */
  readonly timeoutMs: number;
}

/** Credentials in the form in which they are sent to the server. */
export interface Identity {
  readonly scheme: string;
  readonly auth: Uint8Array;
}

/** The protocol reserves this xid for authentication requests. */
const authXid = -4;

export function newSession(timeoutMs: number): SessionCredentials {
  return { id: 0n, password: new Uint8Array(16), timeoutMs };
}

/** Returns the first request on a connection, which opens or resumes a session. It has no xid. */
export function connectRequest({ id, password, timeoutMs }: SessionCredentials): Buffer {
  // A server disconnects clients whose `lastSeen` zxid is ahead of its own. After a restore from a backup, every server
  // would disconnect this client, so always send 0.
  const [version, lastSeen] = [0, 0n];
  const request = new RequestWriter().int(version).long(lastSeen).int(timeoutMs).long(id).data(password);
  // Decline a read-only session explicitly. The server logs a message if the flag is missing.
  return request.flag(false).end();
}

/** Parses the reply to `connectRequest`. A timeout of 0 means that the session has expired. */
export function readConnectResponse(frame: Buffer): SessionCredentials {
  const response = new FrameReader(frame).skip(4);
  const [timeoutMs, id] = [response.int(), response.long()];
  // Copy the password, because the frame is a view into a larger buffer.
  return { timeoutMs, id, password: Uint8Array.from(response.data()) };
}

export function saslRequest(token: Uint8Array): Buffer {
  return new RequestWriter(codes.sasl).data(token).end();
}

/** Returns the request that adds an identity to the connection, like `addauth` in ZooKeeper's shell. */
export function authRequest({ scheme, auth }: Identity): Buffer {
  const request = new RequestWriter(codes.auth).int(0).text(scheme).data(auth).end();
  request.writeInt32BE(authXid, 4);
  return request;
}
