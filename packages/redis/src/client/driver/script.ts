import { createHash } from "node:crypto";
import { allKeys, type LockKeys } from "../keys/lock-keys.js";

/** Source of a Lua script, and the digest by which the server finds it once it was sent in full. */
export interface ScriptSource {
  readonly lua: string;
  /** SHA-1, in hexadecimal. */
  readonly sha: string;
}

/** One call of a script, as it is sent. */
export interface ScriptCall {
  readonly script: ScriptSource;
  /** The hash slot of the keys. */
  readonly slot: number;
  /** KEYS */
  readonly keys: readonly string[];
  /** ARGV */
  readonly argv: readonly (string | number)[];
}

interface Codec<Args, Reply> {
  readonly lua: string;
  /** Default: `allKeys`. */
  readonly keys?: (keys: LockKeys, args: Args) => readonly string[];
  readonly argv: (args: Args) => ScriptCall["argv"];
  readonly reply: (raw: unknown, args: NoInfer<Args>) => Reply;
}

/** A Lua script and its codec: named arguments become KEYS and ARGV, the raw reply becomes a typed value. */
export class Script<Args, Reply> implements ScriptSource {
  readonly lua: string;
  readonly sha: string;
  readonly #codec: Codec<Args, Reply>;

  constructor(codec: Codec<Args, Reply>) {
    this.lua = codec.lua;
    this.sha = createHash("sha1").update(codec.lua).digest("hex");
    this.#codec = codec;
  }

  /** Returns the call with these arguments. */
  call(keys: LockKeys, args: Args): ScriptCall {
    const { keys: keysFor = allKeys, argv } = this.#codec;
    return { script: this, slot: keys.slot, keys: keysFor(keys, args), argv: argv(args) };
  }

  /** Returns what the server replied to a call with these arguments, as a typed value. */
  decode(raw: unknown, args: Args): Reply {
    return this.#codec.reply(raw, args);
  }
}
