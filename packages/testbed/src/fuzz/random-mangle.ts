import type { Random } from "./random.js";
import type { Mangle, MangledChunk } from "./corrupting-link.js";

/** A reply fault, with a name for error messages. */
export interface NamedMangle {
  readonly name: string;
  /** True if the client receives an unaltered prefix of what the server sent, or all of it. */
  readonly preservesBytes: boolean;
  readonly mangle: Mangle;
}

/** Picks a random fault and applies it at a random offset within the first `length` bytes. */
export function randomMangle(random: Random, length: number): NamedMangle {
  const faultOffset = random.below(length);
  return random.pick(faults)(random, faultOffset);
}

type FaultFactory = (random: Random, faultOffset: number) => NamedMangle;

const transportFaults: readonly FaultFactory[] = [
  (_random, faultOffset) => truncateAt(`closes after byte ${faultOffset}`, faultOffset, { last: true }),
  (_random, faultOffset) => truncateAt(`stalls after byte ${faultOffset}`, faultOffset, { mute: true }),
  () => ({ name: "delivers one byte at a time", preservesBytes: true, mangle: (chunk) => ({ chunk, singly: true }) }),
  (random) => {
    const delay = 1 + random.below(80);
    return { name: `is delayed by ${delay} ms`, preservesBytes: true, mangle: (chunk) => ({ chunk, delay }) };
  },
];

const corruptingFaults: readonly FaultFactory[] = [
  (random, faultOffset) => {
    const bit = random.below(8);
    return corruptAt(`flips bit ${bit} of byte ${faultOffset}`, faultOffset, (rest) => {
      rest[0] = (rest[0] ?? 0) ^ (1 << bit);
      return rest;
    });
  },
  (random, faultOffset) => {
    const bytes = random.bytes(1 + random.below(4));
    return corruptAt(`overwrites the bytes at ${faultOffset} with ${bytes.toString("hex")}`, faultOffset, (rest) => {
      bytes.copy(rest);
      return rest;
    });
  },
  (random, faultOffset) => {
    const junk = random.bytes(1 + random.below(200));
    return corruptAt(`inserts ${junk.length} random bytes at ${faultOffset}`, faultOffset, (rest) =>
      Buffer.concat([junk, rest]),
    );
  },
  (random, faultOffset) => {
    const count = 1 + random.below(40);
    return corruptAt(`drops ${count} bytes at ${faultOffset}`, faultOffset, (rest) => rest.subarray(count));
  },
  (_random, faultOffset) =>
    corruptAt(`duplicates the data at ${faultOffset}`, faultOffset, (rest) => Buffer.concat([rest, rest])),
  (random, faultOffset) => ({
    name: `sends random bytes from ${faultOffset} on`,
    preservesBytes: false,
    mangle: (chunk, offset) => ({ chunk: offset < faultOffset ? chunk : random.bytes(chunk.length) }),
  }),
  (random) => {
    // The interval ignores message boundaries, and the corruption continues for the life of the connection.
    const interval = 20 + random.below(300);
    return {
      name: `increments one byte in every ${interval}`,
      preservesBytes: false,
      mangle: (chunk, offset) => ({
        chunk: Buffer.from(
          chunk.map((byte, n) => ((offset + n) % interval === interval - 1 ? (byte + 1) & 0xff : byte)),
        ),
      }),
    };
  },
];

const faults = [...transportFaults, ...corruptingFaults] as unknown as readonly [FaultFactory, ...FaultFactory[]];

function truncateAt(name: string, faultOffset: number, end: Pick<MangledChunk, "last" | "mute">): NamedMangle {
  const mangle: Mangle = (chunk, offset) =>
    offset + chunk.length <= faultOffset
      ? { chunk }
      : { chunk: chunk.subarray(0, Math.max(0, faultOffset - offset)), ...end };
  return { name, preservesBytes: true, mangle };
}

/** Applies `change` once, to the bytes from offset `at` to the end of the chunk that contains it. */
function corruptAt(name: string, faultOffset: number, change: (rest: Buffer) => Buffer): NamedMangle {
  const mangle: Mangle = (chunk, offset) => {
    const index = faultOffset - offset;
    if (index < 0 || index >= chunk.length) return { chunk };
    return { chunk: Buffer.concat([chunk.subarray(0, index), change(Buffer.from(chunk.subarray(index)))]) };
  };
  return { name, preservesBytes: false, mangle };
}
