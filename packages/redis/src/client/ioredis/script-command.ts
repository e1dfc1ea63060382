import { Buffer } from "node:buffer";
import type { Command } from "ioredis";
import type { ScriptCall } from "../driver/script.js";

/**
 * Returns a call of a script, by its digest, as a command for the driver. The driver's own class does more than a script needs: it looks for
 * options, files and keys that a script does not have, and puts the text together in small parts.
 *
 * Undocumented: `sendCommand` takes any object with these members. Seen in ioredis 5.4.1 to 6.2.0 and iovalkey 0.4.0.
 */
export function scriptCommand(call: ScriptCall): Command {
  // The type has private members, which nothing but the class itself can have.
  return new ScriptCommand(call) as unknown as Command;
}

/** What the driver uses of a command. Those who trace it put functions of their own in place of `resolve` and `reject`. */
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
    this.#text = `*${3 + keys.length + argv.length}\r\n${startOf(sha, keys)}${argv.map(encode).join("")}`;
    this.promise = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.reject = reject;
    });
  }

  toWritable(): string {
    return this.#text;
  }

  /** The driver tells which version of the protocol the connection has. Scripts reply the same in both. */
  setReplyContext(): void {}
}

/** The start of the command before: a quorum sends the same one to each of its servers. */
let latest = { sha: "", keys: [] as readonly string[], text: "" };

/** Returns the parts of a command before its ARGV, encoded. */
function startOf(sha: string, keys: readonly string[]): string {
  if (sha !== latest.sha || keys.length !== latest.keys.length || keys.some((key, at) => key !== latest.keys[at])) {
    latest = { sha, keys, text: ["evalsha", sha, keys.length, ...keys].map(encode).join("") };
  }
  return latest.text;
}

/** Returns a part of a command as the protocol has it. */
function encode(part: string | number): string {
  const text = String(part);
  return `$${Buffer.byteLength(text)}\r\n${text}\r\n`;
}

/** Returns a reply with texts in place of bytes. */
function decode(reply: unknown): unknown {
  if (Buffer.isBuffer(reply)) return reply.toString();
  return Array.isArray(reply) ? reply.map(decode) : reply;
}
