import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Locks } from "@dlock/core";
import { expect, onTestFinished, vi } from "vitest";

export type Work = () => Promise<void>;

/** Imports a code block of a recipe, and provides the two names that it expects. A warning fails the test. */
export async function importBlock<Exports>(
  code: string,
  url: string,
  scope: { locks: Locks; work?: Work },
): Promise<Exports> {
  const warnings: string[] = [];
  scope.locks.on("warning", ({ code, severity, message }) => {
    // The outages that the tests stage cause these two.
    const isExpected = code === "NO_ANSWER" || code === "NOT_RELEASED";
    if (severity !== "info" && !isExpected) warnings.push(`${code}: ${message}`);
  });
  onTestFinished(() => expect(warnings).toEqual([]));
  const folder = mkdtempSync(join(import.meta.dirname, "../dist/recipe-"));
  const file = join(folder, "block.ts");
  writeFileSync(file, `const { locks, work } = recipeScope;\n${code.replace("redis://localhost:6379", url)}`);
  vi.stubGlobal("recipeScope", scope);
  try {
    return await import(file);
  } finally {
    vi.unstubAllGlobals();
    rmSync(folder, { recursive: true });
  }
}
