// Runs all laws on the oldest and the newest versions of Node and the servers, and writes the table of SUPPORT.md from the results:
// `pnpm --filter scripts test:versions`, or `pnpm --filter scripts test:versions redis postgresql@14.1` for some. With `-t TITLE` only those laws run, and nothing is written.
// It needs micromamba and Maven.
import { execFileSync } from "node:child_process";
import { chmodSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { parseArgs } from "node:util";
import { between, update } from "./generated-file.mjs";
import { run } from "./run.mjs";
import { installers } from "./versions/programs.mjs";
import { promised } from "./versions/promised.mjs";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { title: { type: "string", short: "t" } },
});
const file = "tools/chaos/results/versions.json";
const results = existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : {};
const idOf = ({ name }, wanted) => `${name.toLowerCase()}@${wanted}`;
const all = promised.flatMap((row) => (row.runs ?? []).map((wanted) => ({ ...row, wanted, id: idOf(row, wanted) })));
const isNamed = ({ id }, name) => id === name || id.startsWith(`${name}@`);
const odd = positionals.find((name) => !all.some((target) => isNamed(target, name)));
if (odd !== undefined) throw new Error(`there is no ${odd}; there are ${all.map(({ id }) => id).join(", ")}`);

const chosen = all.filter((target) => positionals.length === 0 || positionals.some((name) => isNamed(target, name)));
const commit = execFileSync("git", ["describe", "--always", "--dirty", "--abbrev=8"], { encoding: "utf8" }).trim();
const verdicts = [];
for (const target of chosen) {
  try {
    const result = await testOn(target);
    verdicts.push(
      `${result.isWhole ? "passed" : "FAILED"} ${target.name} ${result.version}: ${result.tests} tests ran`,
    );
    if (values.title !== undefined) continue;
    results[target.id] = result;
    await update(file, () => JSON.stringify(results, null, 2));
    await update("SUPPORT.md", between("versions", table()));
  } catch (error) {
    verdicts.push(`FAILED ${target.id} did not run: ${error.message}`);
  }
}
const failed = verdicts.filter((verdict) => verdict.startsWith("FAILED")).length;
console.log([...verdicts, `${verdicts.length - failed} passed, ${failed} failed`].join("\n"));
process.exitCode = failed === 0 ? 0 : 1;

async function testOn({ id, name, backend, wanted, leavesOut }) {
  const folder = mkdtempSync(join(tmpdir(), "dlock-version-"));
  try {
    // Servers run as users of their own.
    chmodSync(folder, 0o755);
    console.log(`dlock: getting ${id} …`);
    const { program, version } = await installers[name](wanted, folder);
    const report = join(folder, "report.json");
    const laws = lawsOf(backend).filter((path) => !leavesOut?.[wanted]?.test(path));
    const title = values.title === undefined ? [] : ["-t", values.title];
    const args = ["node_modules/vitest/vitest.mjs", "run", ...laws, ...title, "--outputFile.json", report];
    const { status } = await (backend === undefined
      ? run(program, args, { env: { PATH: [dirname(program), process.env.PATH].join(delimiter) } })
      : run(process.execPath, args, { env: variablesFor(backend, program) }));
    const { numPassedTests, numFailedTests } = JSON.parse(readFileSync(report, "utf8"));
    if (numPassedTests + numFailedTests === 0) throw new Error("no law ran: see above");
    // By the status, because a test that failed may have passed its repeats.
    return { version, commit, tests: numPassedTests + numFailedTests, isWhole: status === 0 };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Returns the variables with which every law meets this program, and no other server. */
function variablesFor(backend, program) {
  return {
    DLOCK_TEST_ALL: "1",
    DLOCK_TEST_BACKENDS: backend === "postgres" ? "postgres,pgbouncer" : backend,
    DLOCK_TEST_ENGINE: "local",
    [`DLOCK_BIN_${backend.toUpperCase()}`]: program,
    [`DLOCK_TEST_${backend.toUpperCase()}_URL`]: "",
  };
}

/** Returns the files with the laws of a server; without one, those of all backends. */
function lawsOf(backend) {
  if (backend === undefined) return ["laws.test.ts", "laws.slow.test.ts"];
  const folder = `packages/${["redis", "zookeeper", "mongodb"].includes(backend) ? backend : "sql"}/test`;
  return readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((path) => /laws(?:\.slow)?\.test\.ts$/.test(path) && !path.startsWith("sqlite"))
    .filter((path) => backend === "postgres" || !path.startsWith("postgres"))
    .map((path) => `${folder}/${path}`);
}

function table() {
  const rows = promised.map((row) => {
    const { name, promise, runs = [], unavailable, byOtherTests } = row;
    const done = runs.flatMap((wanted) => results[idOf(row, wanted)] ?? []);
    const tested = new Set(done.map(({ version, isWhole }) => (isWhole ? version : `${version} (**fails**)`)));
    const notRun = [unavailable ?? [], runs.filter((wanted) => !results[idOf(row, wanted)])].flat();
    return `| ${name} | ${promise} | ${byOtherTests ?? [...tested].join(", ")} | ${notRun.join(", ")} |`;
  });
  return ["| software | versions | tested with | not run |", "| --- | --- | --- | --- |", ...rows];
}
