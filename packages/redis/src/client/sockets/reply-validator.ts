import { ForeignAnswer } from "../errors/wrong-server.js";

const lineEnd = 10;
/** Our keys have up to 1 kB, and a reply to `inspect` can contain a few thousand of them. */
const mostBytes = 64 * 2 ** 20;
/** Includes the elements of nested arrays. The driver preallocates as many elements as a reply declares. */
const mostElements = 2 ** 18;
const deepest = 10;
/** Simple strings and errors have no length prefix, so they need their own limit. */
const longestLine = 2 ** 16;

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
const textKinds = "$!=";
/** The type bytes of arrays, sets, pushes and maps. */
const listKinds = "*~>%";

/**
 * A streaming RESP validator that checks one connection's replies before the driver parses them. The driver trusts
 * every length, so a few bytes that declare huge nested arrays would make the process run out of memory.
 */
export class ReplyValidator {
  #partialLine = "";
  /** The bytes of the current bulk string that are still to come, including its CRLF. */
  #textLeft = 0;
  /** The number of elements still to come in each open array, outermost first. */
  readonly #elementsLeft: number[] = [];
  #bytes = 0;
  #elements = 0;
  readonly #answered: () => void;

  /** `onReply` is called for each complete reply. */
  constructor(answered: () => void = () => {}) {
    this.#answered = answered;
  }

  /** Throws unless the chunk continues a stream of valid replies. After an error, no part of the chunk may be used. */
  check(received: Buffer): void {
    for (let at = 0; at < received.length;) {
      if (this.#textLeft > 0) {
        const passed = Math.min(this.#textLeft, received.length - at);
        this.#textLeft -= passed;
        at += passed;
        if (this.#textLeft === 0) this.#completeElement();
        continue;
      }
      if (this.#partialLine === "" && this.#elementsLeft.length === 0) {
        const after = endOfShortAnswer(received, at);
        if (after > at) {
          at = after;
          this.#answered();
          continue;
        }
      }
      const end = received.indexOf(lineEnd, at);
      const next = end < 0 ? received.length : end + 1;
      if (this.#partialLine.length + next - at > longestLine) throw new ForeignAnswer("a line without end");
      this.#partialLine += received.toString("latin1", at, next);
      at = next;
      // Reject an invalid type byte immediately, because a server that is not Redis may never finish the line.
      if (end >= 0 || !(this.#partialLine.charAt(0) in linePatterns)) this.#readLine(this.#partialLine);
    }
  }

  #readLine(line: string): void {
    this.#partialLine = "";
    const kind = line.charAt(0);
    const said = line.slice(1, -2);
    if (!line.endsWith("\r\n") || linePatterns[kind]?.test(said) !== true) {
      throw new ForeignAnswer(JSON.stringify(line.length > 40 ? `${line.slice(0, 40)}…` : line));
    }
    this.#count(line.length, 0);
    const length = Number(said);
    if (textKinds.includes(kind) && length >= 0) {
      this.#count(length, 0);
      this.#textLeft = length + 2;
    } else if (listKinds.includes(kind) && length > 0) {
      const elements = kind === "%" ? 2 * length : length;
      this.#count(0, elements);
      this.#elementsLeft.push(elements);
      if (this.#elementsLeft.length > deepest) throw new ForeignAnswer(`lists in more than ${deepest} others`);
    } else {
      this.#completeElement();
    }
  }

  #count(bytes: number, elements: number): void {
    this.#bytes += bytes;
    this.#elements += elements;
    if (this.#bytes > mostBytes) throw new Error(`the answer has more than ${mostBytes} bytes`);
    if (this.#elements > mostElements) throw new Error(`the answer has more than ${mostElements} elements`);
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
    this.#answered();
  }
}

const [colon, dollar, zero, nine, carriageReturn] = [0x3a, 0x24, 0x30, 0x39, 0x0d];

/**
 * The fast path for nearly all replies. If a complete integer or short bulk string starts at `offset`, returns the
 * offset after it. Otherwise returns `offset`.
 */
function endOfShortAnswer(received: Buffer, at: number): number {
  const kind = received[at];
  if (kind !== colon && kind !== dollar) return at;
  let number = 0;
  let end = at + 1;
  for (let digit = received[end] ?? 0; digit >= zero && digit <= nine; digit = received[end] ?? 0) {
    number = 10 * number + digit - zero;
    end += 1;
  }
  const digits = end - at - 1;
  const isShort = digits > 0 && digits <= (kind === colon ? 20 : 4);
  const isTerminated = received[end] === carriageReturn && received[end + 1] === lineEnd;
  if (!isShort || !isTerminated) return at;
  if (kind === colon) return end + 2;
  const after = end + 2 + number + 2;
  return after <= received.length ? after : at;
}
