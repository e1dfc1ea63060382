import { LockConfigError } from "@dlock/core";

/** The authentication methods that the driver does not support, by protocol code. */
const unsupportedAuthMethods: Readonly<Record<number, string>> = { 2: "Kerberos", 6: "SCM", 7: "GSSAPI", 9: "SSPI" };

/** The first byte of each message that a server can send, under its name in the PostgreSQL protocol. */
const types = {
  authentication: "R",
  backendKeyData: "K",
  bindComplete: "2",
  closeComplete: "3",
  commandComplete: "C",
  copyData: "d",
  copyDone: "c",
  copyInResponse: "G",
  copyOutResponse: "H",
  dataRow: "D",
  emptyQueryResponse: "I",
  errorResponse: "E",
  noData: "n",
  noticeResponse: "N",
  notificationResponse: "A",
  parameterDescription: "t",
  parameterStatus: "S",
  parseComplete: "1",
  portalSuspended: "s",
  readyForQuery: "Z",
  rowDescription: "T",
} as const;

/** The body length, in bytes, of each fixed-size message type. */
const fixedLengths: Readonly<Record<string, number>> = {
  [types.backendKeyData]: 8,
  [types.bindComplete]: 0,
  [types.closeComplete]: 0,
  [types.copyDone]: 0,
  [types.emptyQueryResponse]: 0,
  [types.noData]: 0,
  [types.parseComplete]: 0,
  [types.portalSuspended]: 0,
  [types.readyForQuery]: 1,
};

/** A column's name is followed by its table, position, type, size, modifier and format. */
const columnDetailBytes = 18;

/** For each variable-size message type, a function that consumes a body as the PostgreSQL protocol defines it. */
const bodyReaders: Readonly<Record<string, (body: MessageReader) => unknown>> = {
  [types.authentication]: (body) => readAuthentication(body, body.readInt(4)),
  [types.commandComplete]: (body) => body.readString(),
  [types.copyData]: (body) => body.skip(body.remaining),
  [types.copyInResponse]: readCopyFormats,
  [types.copyOutResponse]: readCopyFormats,
  [types.dataRow]: (body) => body.repeat(() => body.skip(Math.max(0, body.readInt(4)))),
  [types.errorResponse]: readFields,
  [types.noticeResponse]: readFields,
  [types.notificationResponse]: (body) => [body.skip(4), body.readString(), body.readString()],
  [types.parameterDescription]: (body) => body.repeat(() => body.skip(4)),
  [types.parameterStatus]: (body) => [body.readString(), body.readString()],
  [types.rowDescription]: (body) => body.repeat(() => [body.readString(), body.skip(columnDetailBytes)]),
};

/** Reads the overall format, and that of each column. */
function readCopyFormats(body: MessageReader): void {
  body.skip(1);
  body.repeat(() => body.skip(2));
}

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
