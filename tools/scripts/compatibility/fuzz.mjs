// Corrupts server replies for `--rounds` rounds, and runs twelve times as many random schedules against the model.
// Folders among the arguments limit the run to their tests.
import { readdirSync } from "node:fs";
import { parseArgs } from "node:util";
import { run } from "../run.mjs";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { seed: { type: "string" }, rounds: { type: "string", default: "500" } },
});
const seed = values.seed ?? String(Date.now() % 1_000_000);
console.log(`seed ${seed}, ${values.rounds} rounds for each driver and strategy`);

const files = (positionals.length > 0 ? positionals : ["packages"]).flatMap(randomTestsIn);
if (files.length === 0) throw new Error(`There are no fuzz or model tests in ${positionals.join(", ")}.`);
const env = { DLOCK_FUZZ_SEED: seed, DLOCK_FUZZ_ROUNDS: values.rounds };
process.exitCode = (await run("vitest", ["run", ...files], { env })).status;

function randomTestsIn(folder) {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder.replace(/\/$/, "")}/${entry.name}`;
    if (entry.isDirectory()) return entry.name === "node_modules" ? [] : randomTestsIn(path);
    return /(?:fuzz|model)(?:\.slow)?\.test\.ts$/.test(path) ? [path] : [];
  });
}
