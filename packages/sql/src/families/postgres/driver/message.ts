import { LockConfigError } from "@dlock/core";

/** Ways to log in that servers may ask for and the driver does not know, by their numbers. */
const unknownLogins: Readonly<Record<number, string>> = { 2: "Kerberos", 6: "SCM", 7: "GSSAPI", 9: "SSPI" };

/** The length of each kind of message that has only one, in bytes. */
const lengths: Readonly<Record<string, number>> = { "1": 0, "2": 0, "3": 0, I: 0, K: 8, Z: 1, c: 0, n: 0, s: 0 };

/** Reads each other kind of message as the protocol of PostgreSQL has it. */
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
  // None and in clear, MD5 with its salt, SASL with its mechanisms, and how that goes on.
  if (kind === 0 || kind === 3) return;
  const unknown = unknownLogins[kind];
  if (unknown !== undefined) {
    const accepted = "one by password or certificate: a line in pg_hba.conf that lets this user in by scram-sha-256";
    throw new LockConfigError("database", `a log-in by ${unknown}`, accepted);
  }
  if (kind === 5) body.skip(4);
  else if (kind === 10) while (body.text() > 0);
  else if (kind === 11 || kind === 12) body.skip(body.left);
  else body.fail();
}

function fields(body: MessageReader): void {
  while (body.number(1) !== 0) body.text();
}

/** Reads the bodies of messages, one at a time. Once something was missing in one, `left` is never 0 again. */
export class MessageReader {
  #bytes: Buffer = Buffer.alloc(0);
  #end = 0;
  #at = 0;

  /**
   * Returns true if the message whose body is at `from` to `end` is well-formed. The driver would read on behind its end where a text has no end, and for ever where fields
   * have no last one. Throws `LockConfigError` if the server asks for a log-in that the driver does not know.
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

  /** Reads a signed number of so many bytes; 0 if it is missing. */
  number(length: number): number {
    const at = this.#at;
    this.skip(length);
    return this.left < 0 ? 0 : this.#bytes.readIntBE(at, length);
  }

  /** Reads a text with the NUL at its end, and returns its length. */
  text(): number {
    const from = this.#at;
    const end = this.left > 0 ? this.#bytes.indexOf(0, from) : -1;
    const isMissing = end < 0 || end >= this.#end;
    if (isMissing) this.fail();
    else this.#at = end + 1;
    return isMissing ? 0 : end - from;
  }

  /** Reads a number of two bytes, and calls `read` as often as it says. */
  repeat(read: () => unknown): void {
    const times = this.number(2);
    if (times < 0) this.fail();
    for (let time = 0; time < times && this.left >= 0; time++) read();
  }
}
