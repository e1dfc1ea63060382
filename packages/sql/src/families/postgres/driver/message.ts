import { LockConfigError } from "@dlock/core";

/** The authentication methods that the driver does not support, by protocol code. */
const unknownLogins: Readonly<Record<number, string>> = { 2: "Kerberos", 6: "SCM", 7: "GSSAPI", 9: "SSPI" };

/** The body length, in bytes, of each fixed-size message type. */
const lengths: Readonly<Record<string, number>> = { "1": 0, "2": 0, "3": 0, I: 0, K: 8, Z: 1, c: 0, n: 0, s: 0 };

/** For each variable-size message type, a function that consumes a body as the PostgreSQL protocol defines it. */
const shapes: Readonly<Record<string, (body: MessageReader) => unknown>> = {
  R: (body) => authentication(body, body.number(4)),
  A: (body) => [body.skip(4), body.text(), body.text()],
  C: (body) => body.text(),
  D: (body) => body.repeat(() => body.skip(Math.max(0, body.number(4)))),
  E: (body) => fields(body),
  G: (body) => [body.skip(1), body.repeat(() => body.skip(2))],
  H: (body) => [body.skip(1), body.repeat(() => body.skip(2))],
  N: (body) => fields(body),
  S: (body) => [body.text(), body.text()],
  T: (body) => body.repeat(() => [body.text(), body.skip(18)]),
  d: (body) => body.skip(body.left),
  t: (body) => body.repeat(() => body.skip(4)),
};

function authentication(body: MessageReader, kind: number): void {
  // The codes are 0 (success), 3 (cleartext password), 5 (MD5 salt), 10 (SASL mechanisms), and 11 and 12 (SASL data).
  if (kind === 0 || kind === 3) return;
  const unknown = unknownLogins[kind];
  if (unknown !== undefined) {
    const accepted = "password or certificate authentication, such as scram-sha-256 in pg_hba.conf";
    const message = `The server requires ${unknown} authentication, which pg does not support. Allow scram-sha-256 or certificate authentication for this user in pg_hba.conf.`;
    throw new LockConfigError("database", `a log-in by ${unknown}`, accepted, undefined, undefined, message);
  }
  if (kind === 5) {
    body.skip(4);
  } else if (kind === 10) {
    // An empty string ends the list of mechanisms.
    let length = body.text();
    while (length > 0) length = body.text();
  } else if (kind === 11 || kind === 12) {
    body.skip(body.left);
  } else {
    body.fail();
  }
}

function fields(body: MessageReader): void {
  while (body.number(1) !== 0) body.text();
}

/**
 * A cursor that validates one message body at a time. After a failed read, `remaining` stays negative for that body.
 */
export class MessageReader {
  #bytes: Buffer = Buffer.alloc(0);
  #end = 0;
  #at = 0;

  /**
   * Returns true if the message body between `from` and `end` is well-formed. The driver would read past the end of an
   * unterminated string, and loop forever on an unterminated field list. Throws `LockConfigError` if the server
   * requests an authentication method that the driver does not support.
   */
  isMessage(kind: string, bytes: Buffer, from: number, end: number): boolean {
    const shape = shapes[kind];
    if (shape === undefined) return lengths[kind] === end - from;
    this.#bytes = bytes;
    this.#at = from;
    this.#end = end;
    shape(this);
    return this.left === 0;
  }

  get left(): number {
    return this.#end - this.#at;
  }

  fail(): void {
    this.#at = Number.POSITIVE_INFINITY;
  }

  skip(length: number): void {
    if (length > this.left) this.fail();
    else this.#at += length;
  }

  /** Reads a signed big-endian integer of `length` bytes. Returns 0 if the body is too short. */
  number(length: number): number {
    const at = this.#at;
    this.skip(length);
    return this.left < 0 ? 0 : this.#bytes.readIntBE(at, length);
  }

  /** Consumes a NUL-terminated string and returns its length. */
  text(): number {
    const from = this.#at;
    const end = this.left > 0 ? this.#bytes.indexOf(0, from) : -1;
    const isMissing = end < 0 || end >= this.#end;
    if (isMissing) this.fail();
    else this.#at = end + 1;
    return isMissing ? 0 : end - from;
  }

  /** Reads a 16-bit count and calls `read` that many times. */
  repeat(read: () => unknown): void {
    const times = this.number(2);
    if (times < 0) this.fail();
    for (let time = 0; time < times && this.left >= 0; time++) read();
  }
}
