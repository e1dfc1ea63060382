import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { removeOnExit } from "@dlock/testbed";

/** A daylight saving transition, which moves the local time forward or back by an hour. */
export type Change = "summer-time-begins" | "summer-time-ends";

const intervalSeconds = 2;
const [pastSeconds, futureSeconds] = [2 * 3_600, 48 * 3_600];
const types = [
  { offset: 3_600, summer: 0, name: "CET" },
  { offset: 7_200, summer: 1, name: "CEST" },
] as const;

/**
 * A time zone that switches between daylight saving time and standard time every few seconds. A test can then wait for
 * a transition instead of moving the clock to one.
 */
export class ChangingZone {
  /** The value for the `TZ` environment variable of a local server. */
  readonly name: string;
  readonly #folder: string;
  readonly #cancelCleanup: () => void;
  /** The time of the first transition, in seconds since the epoch. It starts daylight saving time. */
  readonly #firstChangeSeconds =
    2 * intervalSeconds * Math.floor((Date.now() / 1_000 - pastSeconds) / (2 * intervalSeconds));

  constructor() {
    this.#folder = mkdtempSync(join(tmpdir(), "dlock-zone-"));
    this.#cancelCleanup = removeOnExit({ kind: "folder", path: this.#folder });
    // The server may run as a different user, who must be able to read the file.
    chmodSync(this.#folder, 0o755);
    const file = join(this.#folder, "zone");
    writeFileSync(file, this.#toTzif());
    this.name = `:${file}`;
  }

  /** Returns the time of the next such transition after `from`. Both are in milliseconds since the epoch. */
  next(change: Change, from: number): number {
    const first = (this.#firstChangeSeconds + (change === "summer-time-begins" ? 0 : intervalSeconds)) * 1_000;
    const period = 2 * intervalSeconds * 1_000;
    return first + Math.ceil((from - first) / period) * period;
  }

  remove(): void {
    rmSync(this.#folder, { recursive: true });
    this.#cancelCleanup();
  }

  /** Returns the zone in the TZif version 2 format of `zic` (RFC 9636). The first half is for readers of version 1. */
  #toTzif(): Buffer {
    const count = (pastSeconds + futureSeconds) / intervalSeconds;
    const [times, kinds] = [Buffer.alloc(count * 8), Buffer.alloc(count)];
    for (let n = 0; n < count; n++) {
      times.writeBigInt64BE(BigInt(this.#firstChangeSeconds + n * intervalSeconds), n * 8);
      kinds.writeUInt8((n + 1) % 2, n);
    }
    return Buffer.concat([header(0), typesAndNames, header(count), times, kinds, typesAndNames, Buffer.from("\n\n")]);
  }
}

const names = Buffer.from(types.map(({ name }) => `${name}\0`).join(""));
const typesAndNames = Buffer.concat([
  ...types.map(({ offset, summer, name }) => {
    const type = Buffer.alloc(6);
    type.writeInt32BE(offset);
    type.writeUInt8(summer, 4);
    type.writeUInt8(names.indexOf(`${name}\0`), 5);
    return type;
  }),
  names,
]);

function header(changes: number): Buffer {
  const counts = Buffer.alloc(24);
  for (const [n, count] of [0, 0, 0, changes, types.length, names.length].entries()) counts.writeUInt32BE(count, n * 4);
  return Buffer.concat([Buffer.from("TZif2".padEnd(20, "\0")), counts]);
}
