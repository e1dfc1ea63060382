import { LockConfigError } from "@dlock/core";

/** The authentication methods that the driver does not support, by protocol code. */
const unsupportedAuthMethods: Readonly<Record<number, string>> = { 2: "Kerberos", 6: "SCM", 7: "GSSAPI", 9: "SSPI" };

/** The body length, in bytes, of each fixed-size message type. */
const fixedLengths: Readonly<Record<string, number>> = { "1": 0, "2": 0, "3": 0, I: 0, K: 8, Z: 1, c: 0, n: 0, s: 0 };

/** For each variable-size message type, a function that consumes a body as the PostgreSQL protocol defines it. */
const bodyReaders: Readonly<Record<string, (body: MessageReader) => unknown>> = {
  R: (body) => readAuthentication(body, body.readInt(4)),
  A: (body) => [body.skip(4), body.readString(), body.readString()],
  C: (body) => body.readString(),
  D: (body) => body.repeat(() => body.skip(Math.max(0, body.readInt(4)))),
  E: (body) => readFields(body),
  G: (body) => [body.skip(1), body.repeat(() => body.skip(2))],
  H: (body) => [body.skip(1), body.repeat(() => body.skip(2))],
  N: (body) => readFields(body),
  S: (body) => [body.readString(), body.readString()],
  T: (body) => body.repeat(() => [body.readString(), body.skip(18)]),
  d: (body) => body.skip(body.remaining),
  t: (body) => body.repeat(() => body.skip(4)),
};

function readAuthentication(body: MessageReader, code: number): void {
  // The codes are 0 (success), 3 (cleartext password), 5 (MD5 salt), 10 (SASL mechanisms), and 11 and 12 (SASL data).
  if (code === 0 || code === 3) return;
  const method = unsupportedAuthMethods[code];
  if (method !== undefined) {
    const accepted = "password or certificate authentication, such as scram-sha-256 in pg_hba.conf";
    const message = `The server requires ${method} authentication, which pg does not support. Allow scram-sha-256 or certificate authentication for this user in pg_hba.conf.`;
    throw new LockConfigError({ field: "database", value: `a log-in by ${method}`, accepted, message });
  }
  if (code === 5) {
    body.skip(4);
  } else if (code === 10) {
    // An empty string ends the list of mechanisms.
    let length = body.readString();
    while (length > 0) length = body.readString();
  } else if (code === 11 || code === 12) {
    body.skip(body.remaining);
  } else {
    body.fail();
  }
}

function readFields(body: MessageReader): void {
  while (body.readInt(1) !== 0) body.readString();
}

/**
 * A cursor that validates one message body at a time. After a failed read, `remaining` stays negative for that body.
 */
export class MessageReader {
  #bytes: Buffer = Buffer.alloc(0);
  #end = 0;
  #offset = 0;

  /**
   * Returns true if the message body between `from` and `end` is well-formed. The driver would read past the end of an
   * unterminated string, and loop forever on an unterminated field list. Throws `LockConfigError` if the server
   * requests an authentication method that the driver does not support.
   */
  isWellFormed(type: string, bytes: Buffer, from: number, end: number): boolean {
    const readBody = bodyReaders[type];
    if (readBody === undefined) return fixedLengths[type] === end - from;
    this.#bytes = bytes;
    this.#offset = from;
    this.#end = end;
    readBody(this);
    return this.remaining === 0;
  }

  get remaining(): number {
    return this.#end - this.#offset;
  }

  fail(): void {
    this.#offset = Number.POSITIVE_INFINITY;
  }

  skip(length: number): void {
    if (length > this.remaining) this.fail();
    else this.#offset += length;
  }

  /** Reads a signed big-endian integer of `length` bytes. Returns 0 if the body is too short. */
  readInt(length: number): number {
    const at = this.#offset;
    this.skip(length);
    return this.remaining < 0 ? 0 : this.#bytes.readIntBE(at, length);
  }

  /** Consumes a NUL-terminated string and returns its length. */
  readString(): number {
    const from = this.#offset;
    const end = this.remaining > 0 ? this.#bytes.indexOf(0, from) : -1;
    const isMissing = end < 0 || end >= this.#end;
    if (isMissing) this.fail();
    else this.#offset = end + 1;
    return isMissing ? 0 : end - from;
  }

  /** Reads a 16-bit count and calls `read` that many times. */
  repeat(read: () => unknown): void {
    const times = this.readInt(2);
    if (times < 0) this.fail();
    for (let time = 0; time < times && this.remaining >= 0; time++) read();
  }
}
