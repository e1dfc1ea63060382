import { closeSync, openSync, readdirSync, readFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import type { Event } from "./event.js";

/** Writes the events of one process as JSON lines. Writes are synchronous, so that a killed process loses no event. */
export class History {
  readonly #file: number;

  constructor(folder: string, proc: string) {
    this.#file = openSync(join(folder, `${proc}.jsonl`), "a");
  }

  record(event: Event): void {
    writeSync(this.#file, `${JSON.stringify(event)}\n`);
  }

  close(): void {
    closeSync(this.#file);
  }
}

/** Returns the events of all processes, sorted by time. */
export function readHistory(folder: string): readonly Event[] {
  const files = readdirSync(folder).filter((file) => file.endsWith(".jsonl"));
  const lines = files.flatMap((file) => readFileSync(join(folder, file), "utf8").split("\n"));
  const events = lines.filter((line) => line !== "").map((line) => JSON.parse(line) as Event);
  return events.toSorted((a, b) => a.ts - b.ts);
}
