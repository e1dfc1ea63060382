import { readFile, writeFile } from "node:fs/promises";
import { columns } from "./case.js";
import type { Outcome } from "./measure.js";

/** Returns all that was tried on a backend, and what was printed. */
export function outputsOf(outcomes: readonly Outcome[]): string {
  return columns
    .flatMap((column) => outcomes.filter((outcome) => outcome.column === column))
    .map(({ column, what, typed, printed }) => `${column}, ${what}: ${typed}\n${printed.replaceAll(/^/gm, "  ")}\n`)
    .join("\n");
}

export function readOutputs(backend: string): Promise<string> {
  return readFile(fileOf(backend), "utf8");
}

export function writeOutputs(backend: string, outcomes: readonly Outcome[]): Promise<void> {
  return writeFile(fileOf(backend), outputsOf(outcomes));
}

function fileOf(backend: string): URL {
  return new URL(`../../test/tls-and-permissions/outputs/${backend.replaceAll(/\W/g, "-")}.txt`, import.meta.url);
}
