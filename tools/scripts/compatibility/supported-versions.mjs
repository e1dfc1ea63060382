// Runs the conformance tests on the oldest and newest supported versions of Node and the servers, and writes the
// results into the table in SUPPORT.md. It needs micromamba and Maven.
//
//   pnpm --filter scripts test:versions                         all versions
//   pnpm --filter scripts test:versions redis postgresql@14.1   only these
//   pnpm --filter scripts test:versions -t TITLE                only the matching tests, without writing results
import { execFileSync } from "node:child_process";
import { chmodSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { parseArgs } from "node:util";
import { between, update } from "../generate/generated-file.mjs";
import { run } from "../run.mjs";
import { installers } from "./versions/programs.mjs";
import { supported } from "./versions/supported.mjs";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { title: { type: "string", short: "t" } },
});
const file = "tools/chaos/results/versions.json";
const results = existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : {};
const idOf = ({ name }, requested) => `${name.toLowerCase()}@${requested}`;
const all = supported.flatMap((row) =>
  (row.runs ?? []).map((requested) => ({ ...row, requested, id: idOf(row, requested) })),
);
const isNamed = ({ id }, name) => id === name || id.startsWith(`${name}@`);
const unknown = positionals.find((name) => !all.some((target) => isNamed(target, name)));
if (unknown !== undefined) {
  throw new Error(`Unknown version: ${unknown}. Choose from ${all.map(({ id }) => id).join(", ")}.`);
}

const chosen = all.filter((target) => positionals.length === 0 || positionals.some((name) => isNamed(target, name)));
const commit = execFileSync("git", ["describe", "--always", "--dirty", "--abbrev=8"], { encoding: "utf8" }).trim();
const dlock = JSON.parse(readFileSync("packages/core/package.json", "utf8")).version;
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

async function testOn({ id, name, backend, requested }) {
  const folder = mkdtempSync(join(tmpdir(), "dlock-version-"));
  try {
    // The servers run as other users.
    chmodSync(folder, 0o755);
    console.log(`dlock: installing ${id} …`);
    const { program, version } = await installers[name](requested, folder);
    const report = join(folder, "report.json");
    const tests = conformanceTestsOf(backend);
    // Versions differ in how they report a script that failed midway.
    if (backend === "redis") tests.push("packages/redis/test/lock/poison.slow.test.ts");
    const title = values.title === undefined ? [] : ["-t", values.title];
    const args = ["node_modules/vitest/vitest.mjs", "run", ...tests, ...title, "--outputFile.json", report];
    const { status } = await (backend === undefined
      ? run(program, args, { env: { PATH: [dirname(program), process.env.PATH].join(delimiter) } })
      : run(process.execPath, args, { env: variablesFor(backend, program) }));
    const { numPassedTests, numFailedTests } = JSON.parse(readFileSync(report, "utf8"));
    if (numPassedTests + numFailedTests === 0) throw new Error("No conformance test ran. See the output above.");
    // The exit status decides, because a failed test may have passed its reruns.
    return { version, dlock, commit, tests: numPassedTests + numFailedTests, isWhole: status === 0 };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Returns the environment variables that run every conformance test against this server binary only. */
function variablesFor(backend, program) {
  return {
    DLOCK_TEST_ALL: "1",
    DLOCK_TEST_BACKENDS: backend === "postgres" ? "postgres,pgbouncer" : backend,
    DLOCK_TEST_ENGINE: "local",
    [`DLOCK_BIN_${backend.toUpperCase()}`]: program,
    [`DLOCK_TEST_${backend.toUpperCase()}_URL`]: "",
  };
}

/** Returns the conformance test files for a server, or those for all backends if `backend` is undefined. */
function conformanceTestsOf(backend) {
  if (backend === undefined) {
    const adapters = ["redis", "sql", "zookeeper", "mongodb"].map((name) => `packages/${name}`);
    return [...adapters, "examples/file-adapter"].flatMap(conformanceTestsIn);
  }
  return conformanceTestsIn(`packages/${["redis", "zookeeper", "mongodb"].includes(backend) ? backend : "sql"}`)
    .filter((path) => !path.includes("/test/sqlite/"))
    .filter((path) => backend === "postgres" || !path.includes("/test/postgres/"));
}

function conformanceTestsIn(packageFolder) {
  return readdirSync(`${packageFolder}/test`, { recursive: true, encoding: "utf8" })
    .filter((path) => /(?:conformance|^conformance\/(?!model)[\w-]+)(?:\.slow)?\.test\.ts$/.test(path))
    .map((path) => `${packageFolder}/test/${path}`);
}

function table() {
  const rows = supported.map((row) => {
    const { name, range, runs = [], unavailable, byOtherTests } = row;
    const done = runs.flatMap((requested) => results[idOf(row, requested)] ?? []);
    const tested = new Set(done.map(({ version, isWhole }) => (isWhole ? version : `${version} (**fails**)`)));
    const notRun = [unavailable ?? [], runs.filter((requested) => !results[idOf(row, requested)])].flat();
    return `| ${name} | ${range} | ${byOtherTests ?? [...tested].join(", ")} | ${notRun.join(", ")} |`;
  });
  const releases = new Set(all.flatMap(({ id }) => results[id]?.dlock ?? []));
  const note = `The conformance tests of the oldest and newest versions ran with dlock ${[...releases].join(" or ")}.`;
  return ["| Software | Versions | Tested with | Not run |", "| --- | --- | --- | --- |", ...rows, "", note];
}
