// Publishes each package whose version is not in the registry yet. The arguments go to `pnpm publish`.
import { readFileSync } from "node:fs";
import { run } from "../run.mjs";

const args = process.argv.slice(2);
const { repository } = JSON.parse(readFileSync("package.json", "utf8"));

// A published version cannot be corrected, and without the address its README would say that it is not on npm.
if (repository === undefined && !args.includes("--dry-run")) {
  console.error('The packages have no public address. Set "repository" in package.json, and run: npm run generate');
  process.exit(1);
}
const address = await run(process.execPath, ["tools/scripts/generate/address.mjs", "--check"]);
if (address.status !== 0) process.exit(address.status);

// With a user's `ignore-scripts`, our own `prepack` would not run.
const { status } = await run("pnpm", ["--recursive", "publish", "--config.ignore-scripts=false", ...args]);
process.exitCode = status;
