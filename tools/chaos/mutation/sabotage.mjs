// Deletes one line on which safety rests, on a copy of everything, runs there what is about it, a part of the short version or tests, and
// says which checker or test noticed. Each line has to be noticed with each seed; a test is run as often.
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { execFileSync, spawnSync } from "node:child_process";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { lines } from "./sabotage-lines.mjs";
import { inWorkingCopy } from "./working-copy.mjs";

const { values } = parseArgs({
  options: {
    // A regular expression for the names of the lines.
    only: { type: "string", default: "" },
    seed: { type: "string", default: "1,2,3" },
    // Tries the lines of core with the default seeds of the simulator instead.
    simulation: { type: "boolean", default: false },
  },
});
// Simulated clients get a simulated provider, so they use neither configuration files nor the memory backend.
const isSimulated = ({ file }) => /^packages\/core\/src\/(?!config\/|memory\/)/.test(file);
const candidates = values.simulation ? lines.filter(isSimulated) : lines;
const chosen = candidates.filter(({ name }) => new RegExp(values.only).test(name));
if (chosen.length === 0) throw new Error(`--only: no line has ${values.only} in its name`);

/** What the checkers found that no guarantee announces, by checker. */
function byFaults(copy, { backend, nemesis }, seed) {
  const history = join(copy, "history");
  const args = ["--short", "--backend", backend, "--nemesis", nemesis, "--seed", seed, "--history", history];
  const { status, said } = run(copy, "tools/chaos/dist/main.js", args);
  const summary = status === 1 ? result(join(history, backend, nemesis, "summary.json")) : {};
  const { violations = {}, announcedBy = {} } = summary;
  rmSync(history, { recursive: true, force: true });
  const counts = Object.entries(violations).map(([checker, count]) => [checker, count - (announcedBy[checker] ?? 0)]);
  const found = counts.flatMap(([checker, count]) => (count > 0 ? [`${checker} ${count}`] : [])).join(", ");
  return { what: `${backend} × ${nemesis}`, found, said };
}

/** Which tests failed. A file that cannot be run has none. */
function byTests(copy, { test, title }) {
  const output = join(copy, "results.json");
  // Without its line, a test may wait for ever.
  const args = [
    "run",
    test,
    "--testNamePattern",
    title,
    "--testTimeout",
    "60000",
    "--reporter",
    "json",
    "--outputFile.json",
    output,
  ];
  const { said } = run(copy, "node_modules/vitest/vitest.mjs", args);
  const { testResults = [] } = result(output);
  rmSync(output, { force: true });
  const failed = testResults.flatMap((file) => file.assertionResults).filter(({ status }) => status === "failed");
  const others = failed.length > 1 ? `, and ${failed.length - 1} more` : "";
  return { what: test, found: failed.length === 0 ? "" : `failed: ${failed[0].fullName}${others}`, said };
}

/** The first run of the simulator that fails. */
function bySimulation(copy) {
  const { said } = run(copy, "tools/simulation/dist/main.js", []);
  return { what: "simulation", found: /^FAILED (.*)/m.exec(said)?.[1] ?? "", said };
}

function run(copy, program, args) {
  const options = { cwd: copy, encoding: "utf8" };
  const { status, stdout, stderr } = spawnSync(process.execPath, [join(copy, program), ...args], options);
  return { status, said: `${stderr}${stdout}` };
}

/** What a run has left, if it came so far. */
function result(file) {
  return existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : {};
}

/** Edits a source file and builds its package. Returns what makes both whole again. */
function sabotage(copy, file, edits) {
  const path = join(copy, file);
  const write = (text) => {
    writeFileSync(path, text);
    const cwd = join(copy, ...file.split("/").slice(0, 2));
    execFileSync(process.execPath, [join(copy, "tools/scripts/build/bundle.mjs")], { cwd });
  };
  const whole = readFileSync(path, "utf8");
  let broken = whole;
  for (const [line, instead] of edits) {
    if (broken.split(line).length !== 2) throw new Error(`${path} has not exactly one of: ${line}`);
    broken = broken.replace(line, () => instead);
  }
  write(broken);
  return () => write(whole);
}

const missed = [];
await inWorkingCopy((copy) => {
  for (const line of chosen) {
    const repair = sabotage(copy, line.file, line.edits);
    const usual = line.test === undefined ? byFaults : byTests;
    for (const seed of values.simulation ? ["default"] : values.seed.split(",")) {
      const { what, found, said } = values.simulation ? bySimulation(copy) : usual(copy, line, seed);
      if (found === "") missed.push({ name: line.name, seed });
      console.log(`${line.name} (${what}, seed ${seed}): ${found === "" ? `NOT NOTICED\n${said}` : found}`);
    }
    repair();
  }
});
for (const { name, seed } of missed) console.log(`FAILED ${name}: not noticed with seed ${seed}`);
const failed = new Set(missed.map(({ name }) => name)).size;
console.log(`${chosen.length - failed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
