import { ProtocolError } from "../errors/wrong-server.js";

const lineFeed = 10;
/** Our keys have up to 1 kB, and a reply to `inspect` can contain a few thousand of them. */
const maxReplyBytes = 64 * 2 ** 20;
/** Includes the elements of nested arrays. The driver preallocates as many elements as a reply declares. */
const maxReplyElements = 2 ** 18;
const maxDepth = 10;
/** Simple strings and errors have no length prefix, so they need their own limit. */
const maxLineBytes = 2 ** 16;

/**
 * The valid content of a line for each RESP type byte. The driver trusts the type byte, and skips as many bytes as that
 * type should have.
 */
const linePatterns: Readonly<Record<string, RegExp>> = {
  "+": /^[^\r]*$/,
  "-": /^[^\r]*$/,
  ":": /^[+-]?\d{1,20}$/,
  "(": /^[+-]?\d{1,500}$/,
  ",": /^[+-]?(?:nan|inf|\d{1,400}(?:\.\d{1,400})?(?:[eE][+-]?\d{1,3})?)$/,
  "#": /^[tf]$/,
  _: /^$/,
  // The remaining types start with a length.
  $: /^(?:-1|\d{1,9})$/,
  "!": /^\d{1,9}$/,
  "=": /^(?:[4-9]|[1-9]\d{1,8})$/,
  "*": /^(?:-1|\d{1,9})$/,
  "~": /^\d{1,9}$/,
  ">": /^\d{1,9}$/,
  "%": /^\d{1,9}$/,
};
/** The type bytes of length-prefixed strings. */
const bulkTypes = "$!=";
/** The type bytes of arrays, sets, pushes and maps. */
const aggregateTypes = "*~>%";

/**
 * A streaming RESP validator that checks one connection's replies before the driver parses them. The driver trusts
 * every length, so a few bytes that declare huge nested arrays would make the process run out of memory.
 */
export class ReplyValidator {
  #partialLine = "";
  /** The bytes of the current bulk string that are still to come, including its CRLF. */
  #bulkBytesLeft = 0;
  /** The number of elements still to come in each open array, outermost first. */
  readonly #elementsLeft: number[] = [];
  #bytes = 0;
  #elements = 0;
  readonly #onReply: () => void;

  /** `onReply` is called for each complete reply. */
  constructor(onReply: () => void = () => {}) {
    this.#onReply = onReply;
  }

  /** Throws unless the chunk continues a stream of valid replies. After an error, no part of the chunk may be used. */
  check(chunk: Buffer): void {
    for (let offset = 0; offset < chunk.length;) {
      if (this.#bulkBytesLeft > 0) {
        const skipped = Math.min(this.#bulkBytesLeft, chunk.length - offset);
        this.#bulkBytesLeft -= skipped;
        offset += skipped;
        if (this.#bulkBytesLeft === 0) this.#completeElement();
        continue;
      }
      if (this.#partialLine === "" && this.#elementsLeft.length === 0) {
        const after = endOfShortReply(chunk, offset);
        if (after > offset) {
          offset = after;
          this.#onReply();
          continue;
        }
      }
      const end = chunk.indexOf(lineFeed, offset);
      const next = end < 0 ? chunk.length : end + 1;
      if (this.#partialLine.length + next - offset > maxLineBytes) throw new ProtocolError("an unterminated line");
      this.#partialLine += chunk.toString("latin1", offset, next);
      offset = next;
      // Reject an invalid type byte immediately, because a server that is not Redis may never finish the line.
      if (end >= 0 || !(this.#partialLine.charAt(0) in linePatterns)) this.#readLine(this.#partialLine);
    }
  }

  #readLine(line: string): void {
    this.#partialLine = "";
    const kind = line.charAt(0);
    const content = line.slice(1, -2);
    if (!line.endsWith("\r\n") || linePatterns[kind]?.test(content) !== true) {
      throw new ProtocolError(JSON.stringify(line.length > 40 ? `${line.slice(0, 40)}…` : line));
    }
    this.#count(line.length, 0);
    const length = Number(content);
    if (bulkTypes.includes(kind) && length >= 0) {
      this.#count(length, 0);
      this.#bulkBytesLeft = length + 2;
    } else if (aggregateTypes.includes(kind) && length > 0) {
      const elements = kind === "%" ? 2 * length : length;
      this.#count(0, elements);
      this.#elementsLeft.push(elements);
      if (this.#elementsLeft.length > maxDepth) throw new ProtocolError(`arrays nested more than ${maxDepth} deep`);
    } else {
      this.#completeElement();
    }
  }

  #count(bytes: number, elements: number): void {
    this.#bytes += bytes;
    this.#elements += elements;
    if (this.#bytes > maxReplyBytes) throw new Error(`the reply has more than ${maxReplyBytes} bytes`);
    if (this.#elements > maxReplyElements) throw new Error(`the reply has more than ${maxReplyElements} elements`);
  }

  /** Counts a finished element, and closes every array that it completes. */
  #completeElement(): void {
    for (let last = this.#elementsLeft.length - 1; last >= 0; last--) {
      const left = (this.#elementsLeft[last] ?? 0) - 1;
      this.#elementsLeft[last] = left;
      if (left > 0) return;
      this.#elementsLeft.pop();
    }
    this.#bytes = 0;
    this.#elements = 0;
    this.#onReply();
  }
}

const [colon, dollar, zero, nine, carriageReturn] = [0x3a, 0x24, 0x30, 0x39, 0x0d];

/**
 * The fast path for nearly all replies. If a complete integer or short bulk string starts at `offset`, returns the
 * offset after it. Otherwise returns `offset`.
 */
function endOfShortReply(chunk: Buffer, offset: number): number {
  const kind = chunk[offset];
  if (kind !== colon && kind !== dollar) return offset;
  let number = 0;
  let end = offset + 1;
  for (let digit = chunk[end] ?? 0; digit >= zero && digit <= nine; digit = chunk[end] ?? 0) {
    number = 10 * number + digit - zero;
    end += 1;
  }
  const digits = end - offset - 1;
  const isShort = digits > 0 && digits <= (kind === colon ? 20 : 4);
  const isTerminated = chunk[end] === carriageReturn && chunk[end + 1] === lineFeed;
  if (!isShort || !isTerminated) return offset;
  if (kind === colon) return end + 2;
  const after = end + 2 + number + 2;
  return after <= chunk.length ? after : offset;
}
