#!/usr/bin/env node
import { existsSync, readFileSync } from "node:fs";

const program = new URL("cli/dist/dlock.js", import.meta.url);
if (existsSync(program)) {
  await import(program.href);
} else {
  console.error(JSON.parse(readFileSync(new URL("cli/package.json", import.meta.url), "utf8")).exports["."]);
  process.exitCode = 125;
}
