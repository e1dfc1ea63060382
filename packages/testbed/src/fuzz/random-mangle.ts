import type { Random } from "./random.js";
import type { Mangle, SpoiledChunk } from "./spoiled-link.js";

/** A reply fault, with a name for error messages. */
export interface NamedMangle {
  readonly name: string;
  /** True if the client receives an unaltered prefix of what the server sent, or all of it. */
  readonly truthful: boolean;
  readonly mangle: Mangle;
}

/** Picks a random fault and applies it at a random offset within the first `length` bytes. */
export function randomMangle(random: Random, length: number): NamedMangle {
  const at = random.below(length);
  return random.pick(kinds)(random, at);
}

type Kind = (random: Random, at: number) => NamedMangle;

const truthful: readonly Kind[] = [
  (_random, at) => ending(`closes after byte ${at}`, at, { last: true }),
  (_random, at) => ending(`stalls after byte ${at}`, at, { mute: true }),
  () => ({ name: "delivers one byte at a time", truthful: true, mangle: (chunk) => ({ chunk, singly: true }) }),
  (random) => {
    const delay = 1 + random.below(80);
    return { name: `is delayed by ${delay} ms`, truthful: true, mangle: (chunk) => ({ chunk, delay }) };
  },
];

const untruthful: readonly Kind[] = [
  (random, at) => {
    const bit = random.below(8);
    return changing(`flips bit ${bit} of byte ${at}`, at, (rest) => {
      rest[0] = (rest[0] ?? 0) ^ (1 << bit);
      return rest;
    });
  },
  (random, at) => {
    const bytes = random.bytes(1 + random.below(4));
    return changing(`overwrites the bytes at ${at} with ${bytes.toString("hex")}`, at, (rest) => {
      bytes.copy(rest);
      return rest;
    });
  },
  (random, at) => {
    const junk = random.bytes(1 + random.below(200));
    return changing(`inserts ${junk.length} random bytes at ${at}`, at, (rest) => Buffer.concat([junk, rest]));
  },
  (random, at) => {
    const count = 1 + random.below(40);
    return changing(`drops ${count} bytes at ${at}`, at, (rest) => rest.subarray(count));
  },
  (_random, at) => changing(`duplicates the data at ${at}`, at, (rest) => Buffer.concat([rest, rest])),
  (random, at) => ({
    name: `sends random bytes from ${at} on`,
    truthful: false,
    mangle: (chunk, offset) => ({ chunk: offset < at ? chunk : random.bytes(chunk.length) }),
  }),
  (random) => {
    // The interval ignores message boundaries, and the corruption continues for the life of the connection.
    const step = 20 + random.below(300);
    return {
      name: `increments one byte in every ${step}`,
      truthful: false,
      mangle: (chunk, offset) => ({
        chunk: Buffer.from(chunk.map((byte, n) => ((offset + n) % step === step - 1 ? (byte + 1) & 0xff : byte))),
      }),
    };
  },
];

const kinds = [...truthful, ...untruthful] as unknown as readonly [Kind, ...Kind[]];

function ending(name: string, at: number, end: Pick<SpoiledChunk, "last" | "mute">): NamedMangle {
  const mangle: Mangle = (chunk, offset) =>
    offset + chunk.length <= at ? { chunk } : { chunk: chunk.subarray(0, Math.max(0, at - offset)), ...end };
  return { name, truthful: true, mangle };
}

/** Applies `change` once, to the bytes from offset `at` to the end of the chunk that contains it. */
function changing(name: string, at: number, change: (rest: Buffer) => Buffer): NamedMangle {
  const mangle: Mangle = (chunk, offset) => {
    const place = at - offset;
    if (place < 0 || place >= chunk.length) return { chunk };
    return { chunk: Buffer.concat([chunk.subarray(0, place), change(Buffer.from(chunk.subarray(place)))]) };
  };
  return { name, truthful: false, mangle };
}
