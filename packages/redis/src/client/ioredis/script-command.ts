import { Buffer } from "node:buffer";
import type { Command } from "ioredis";
import type { ScriptCall } from "../driver/script.js";

/**
 * Builds an EVALSHA command for ioredis. It is faster than the driver's `Command` class, which checks for options and
 * keys that a script call does not have and serializes the command in small pieces.
 *
 * This relies on undocumented behaviour: `sendCommand` accepts any object with these members. Verified with ioredis
 * 5.4.1 to 6.2.0 and iovalkey 0.4.0.
 */
export function scriptCommand(call: ScriptCall): Command {
  // `Command` has private members, so no other class is assignable to it.
  return new ScriptCommand(call) as unknown as Command;
}

/**
 * The members of `Command` that ioredis uses. `resolve` and `reject` are writable because tracing libraries replace
 * them.
 */
class ScriptCommand {
  readonly name = "evalsha";
  readonly args: readonly string[];
  readonly promise: Promise<unknown>;
  /** Set by the driver. */
  isTraced = false;
  resolve = (reply: unknown): void => this.#resolve(decode(reply));
  reject!: (error: unknown) => void;
  #resolve!: (reply: unknown) => void;
  readonly #text: string;

  constructor({ script: { sha }, keys, argv }: ScriptCall) {
    this.args = [sha];
    this.#text = `*${3 + keys.length + argv.length}\r\n${encodePrefix(sha, keys)}${argv.map(encode).join("")}`;
    this.promise = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.reject = reject;
    });
  }

  toWritable(): string {
    return this.#text;
  }

  /** ioredis passes the connection's protocol version here. Our scripts reply the same way in RESP2 and RESP3. */
  setReplyContext(): void {}
}

/** Caches the previous command's prefix, because a quorum sends the same script and keys to each server. */
let cachedPrefix = { sha: "", keys: [] as readonly string[], text: "" };

/** Encodes everything in the command that precedes ARGV. */
function encodePrefix(sha: string, keys: readonly string[]): string {
  if (
    sha !== cachedPrefix.sha ||
    keys.length !== cachedPrefix.keys.length ||
    keys.some((key, index) => key !== cachedPrefix.keys[index])
  ) {
    cachedPrefix = { sha, keys, text: ["evalsha", sha, keys.length, ...keys].map(encode).join("") };
  }
  return cachedPrefix.text;
}

/** Encodes one argument as a RESP bulk string. */
function encode(part: string | number): string {
  const text = String(part);
  return `$${Buffer.byteLength(text)}\r\n${text}\r\n`;
}

/** Converts the buffers in a reply to strings. */
function decode(reply: unknown): unknown {
  if (Buffer.isBuffer(reply)) return reply.toString();
  return Array.isArray(reply) ? reply.map(decode) : reply;
}
