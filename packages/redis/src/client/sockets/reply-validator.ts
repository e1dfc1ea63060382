import { ForeignAnswer } from "../errors/wrong-server.js";

const lineEnd = 10;
/** Bytes of one answer, at most. Our keys have up to 1 kB, and an answer of `inspect` has a few thousand of them. */
const mostBytes = 64 * 2 ** 20;
/** Elements of one answer, at most, with those of inner lists: the driver makes room for as many as the answer promises. */
const mostElements = 2 ** 18;
/** Lists within each other, at most. */
const deepest = 10;
/** Bytes of a line, at most. Statuses and errors come without a length. */
const longestLine = 2 ** 16;

/** Allowed text of a line, by its first letter. The driver believes the letter, and skips as many bytes as a line of that kind has. */
const linePatterns: Readonly<Record<string, RegExp>> = {
  "+": /^[^\r]*$/,
  "-": /^[^\r]*$/,
  ":": /^[+-]?\d{1,20}$/,
  "(": /^[+-]?\d{1,500}$/,
  ",": /^[+-]?(?:nan|inf|\d{1,400}(?:\.\d{1,400})?(?:[eE][+-]?\d{1,3})?)$/,
  "#": /^[tf]$/,
  _: /^$/,
  // These begin with a length.
  $: /^(?:-1|\d{1,9})$/,
  "!": /^\d{1,9}$/,
  "=": /^(?:[4-9]|[1-9]\d{1,8})$/,
  "*": /^(?:-1|\d{1,9})$/,
  "~": /^\d{1,9}$/,
  ">": /^\d{1,9}$/,
  "%": /^\d{1,9}$/,
};
/** First letters of texts with a length. */
const textKinds = "$!=";
/** First letters of lists and maps. */
const listKinds = "*~>%";

/**
 * Checks the answers on one connection before the driver reads them. The driver believes every length: a few bytes that promise lists in
 * lists would end the process for want of memory.
 */
export class ReplyValidator {
  /** Start of a line that is not complete yet. */
  #partialLine = "";
  /** Bytes of a text, with its line end, that are still to come. */
  #textLeft = 0;
  /** For each list that is not complete, from outside in: elements that are still to come. */
  readonly #elementsLeft: number[] = [];
  #bytes = 0;
  #elements = 0;
  readonly #answered: () => void;

  /** `answered` is called for each answer that is complete. */
  constructor(answered: () => void = () => {}) {
    this.#answered = answered;
  }

  /** Throws if the bytes are not the next part of valid answers. Nothing of them may be used then. */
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
      // Another kind of server may never end a line: its first letter is enough.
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
      if (this.#elementsLeft.push(elements) > deepest) throw new ForeignAnswer(`lists in more than ${deepest} others`);
    } else this.#completeElement();
  }

  #count(bytes: number, elements: number): void {
    this.#bytes += bytes;
    this.#elements += elements;
    if (this.#bytes > mostBytes) throw new Error(`the answer has more than ${mostBytes} bytes`);
    if (this.#elements > mostElements) throw new Error(`the answer has more than ${mostElements} elements`);
  }

  /** An element is complete, and with it each list whose last element it is. */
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
 * Returns where the answer at `at` ends, if it is a number or a text that is short and complete, or else `at`. Nearly all answers are, and need
 * no closer look.
 */
function endOfShortAnswer(received: Buffer, at: number): number {
  const kind = received[at];
  if (kind !== colon && kind !== dollar) return at;
  let number = 0;
  let end = at + 1;
  for (let digit = received[end] ?? 0; digit >= zero && digit <= nine; digit = received[++end] ?? 0) {
    number = 10 * number + digit - zero;
  }
  const digits = end - at - 1;
  if (
    digits === 0 ||
    digits > (kind === colon ? 20 : 4) ||
    received[end] !== carriageReturn ||
    received[end + 1] !== lineEnd
  ) {
    return at;
  }
  if (kind === colon) return end + 2;
  const after = end + 2 + number + 2;
  return after <= received.length ? after : at;
}
