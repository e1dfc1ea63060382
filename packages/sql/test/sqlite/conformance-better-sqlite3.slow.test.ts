import { createRequire } from "node:module";
import { describe } from "vitest";
import { sqliteConformance } from "../helpers/sqlite-conformance.js";

function isInstalled(): boolean {
  try {
    createRequire(import.meta.url).resolve("better-sqlite3");
    return true;
  } catch {
    return false;
  }
}

// It may have to be compiled, so only `pnpm --filter scripts test:drivers` installs it.
describe.runIf(isInstalled())("on better-sqlite3", () => {
  sqliteConformance("better-sqlite3");
});
