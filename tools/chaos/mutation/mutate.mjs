// Mutation testing with Stryker: `pnpm --filter chaos mutate`, or `pnpm --filter chaos mutate packages/core/src/engine/renewal/renewal.ts` for some files.
// results/surviving-mutants.csv gets the mutants that no test noticed. The run fails until each has a test, or a `reason` there.
import { appendFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { basename, join } from "node:path";
import { csvFormat, csvParse } from "d3-dsv";
import { root, run } from "../../scripts/run.mjs";
import { writeChosenTests } from "./chosen-tests.mjs";
import { coreParts } from "./mutated-core.mjs";
import { redisParts } from "./mutated-redis.mjs";
import { inWorkingCopy } from "./working-copy.mjs";

/** What is mutated in each package, and the tests that have to notice it. */
const subjects = { "packages/core": coreParts, "packages/redis": redisParts };
/** Stryker is large and seldom needed, so it is not in the lockfile. */
const version = "10.3.0";
const tools = join(root, "node_modules", ".cache", `dlock-stryker-${version}`);
const survivorsFile = join(root, "tools/chaos/results/surviving-mutants.csv");

/** After new tests: the mutants that the last run on this machine has killed do not run again. */
const onlySurvivors = process.argv.includes("--survivors");
const files = process.argv.slice(2).filter((argument) => argument !== "--survivors");
const sourcesOf = (parts) => parts.flatMap(({ sources }) => sources);
const odd = files.find((file) => !sourcesOf(Object.values(subjects).flat()).includes(file));
if (odd !== undefined) throw new Error(`${odd} is no source that mutated-core.mjs or mutated-redis.mjs names`);
const isChosen = (source) => files.length === 0 || files.includes(source);

await fetchStryker();
const found = {};
for (const [home, parts] of Object.entries(subjects)) {
  if (!sourcesOf(parts).some(isChosen)) continue;
  await inWorkingCopy((copy) => killPlanted(copy, home));
  for (const part of parts) {
    for (const [file, outcome] of await mutatePart(home, part)) {
      const known = csvParse(readFileSync(survivorsFile, "utf8"));
      found[file] = summaryOf(
        outcome,
        known.filter((row) => row.file === file),
      );
      const survivors = found[file].survivors.map(({ code, mutant, reason }) => ({ file, code, mutant, reason }));
      const rows = [...known.filter((row) => row.file !== file), ...survivors];
      writeFileSync(survivorsFile, `${csvFormat(rows.toSorted((one, other) => one.file.localeCompare(other.file)))}\n`);
    }
  }
}
const open = Object.entries(found).flatMap(([file, { survivors }]) =>
  survivors.filter(({ reason }) => reason === "").map(({ line, mutant }) => `${file}:${line}: ${mutant}`),
);
for (const survivor of open) console.log(`SURVIVED ${survivor}`);
const total = (fate) => Object.values(found).reduce((sum, file) => sum + file[fate], 0);
console.log(`${total("killed")} killed, ${total("hung")} hung, ${open.length} survived without a reason`);
process.exitCode = open.length === 0 ? 0 : 1;

async function fetchStryker() {
  if (existsSync(join(tools, "node_modules", ".bin", "stryker"))) return;
  const packages = ["core", "vitest-runner"].map((name) => `@stryker-mutator/${name}@${version}`);
  // Without its peer, because it takes the vitest of the repository.
  const options = ["--prefix", tools, "--legacy-peer-deps", "--ignore-scripts", "--no-audit", "--no-fund"];
  const { status } = await run("npm", ["install", ...options, ...packages]);
  if (status !== 0) throw new Error("Stryker could not be fetched: see what npm says above");
}

/** Tests run the built package. This shows that a mutant of a source gets there, and that only a test which looks at it kills it. */
async function killPlanted(copy, home) {
  const { name } = JSON.parse(readFileSync(join(copy, home, "package.json"), "utf8"));
  const [source, test] = [`${home}/src/planted.ts`, `${home}/test/planted.test.ts`];
  writeFileSync(join(copy, source), "export function planted(n) { return [n + 1, n + 2]; }");
  appendFileSync(join(copy, home, "src/index.ts"), 'export { planted } from "../planted.js";');
  writeFileSync(
    join(copy, test),
    `import { planted } from "${name}"; import { expect, test } from "vitest"; test("first", () => expect(planted(1)[0]).toBe(2));`,
  );
  const { mutants } = (await mutate(copy, home, [source], { tests: { [test]: "" } }))[source];
  const fates = ["n - 1", "n - 2"].map((code) => mutants.find(({ replacement }) => replacement === code)?.status);
  if (fates.join() !== "Killed,Survived") throw new Error(`the planted mutants were ${fates.join(" and ")}`);
  console.log(`dlock: in ${home} the planted mutant was killed, and the one without a test survived`);
}

/** Resolves with each chosen source of the part, and what Stryker reports about it. */
async function mutatePart(home, part) {
  const chosen = part.sources.filter(isChosen);
  if (chosen.length === 0) return [];
  // It stays, and also says which test killed each mutant.
  const incrementalFile = join(tools, "reports", `${basename(home)}-${basename(part.sources[0], ".ts")}.json`);
  const ranges = onlySurvivors ? chosen.flatMap((source) => survivorsOf(source, incrementalFile)) : chosen;
  if (ranges.length === 0) return [];
  // Stryker runs all that it is given, and takes the rest from its last report.
  const options = { incremental: true, force: true, incrementalFile };
  const report = await inWorkingCopy((copy) => mutate(copy, home, ranges, part, options));
  // A file of types has no mutants.
  return Object.entries(report).filter(([file]) => chosen.includes(file));
}

/** Returns the places of the mutants that the last report does not count as killed; the whole file if that report is about another text. */
function survivorsOf(file, report) {
  const last = existsSync(report) ? JSON.parse(readFileSync(report, "utf8")).files[file] : undefined;
  if (last?.source !== readFileSync(file, "utf8")) return [file];
  return last.mutants
    .filter((mutant) => hangs(mutant) || (mutant.status !== "Killed" && mutant.status !== "Ignored"))
    .map(({ location: { start, end } }) => `${file}:${start.line}:${start.column - 1}-${end.line}:${end.column - 1}`);
}

/** Resolves with the source and the mutants of each file, as Stryker reports them. */
async function mutate(copy, home, sources, part, options) {
  writeChosenTests(copy, part);
  writeFileSync(
    join(copy, "build.mjs"),
    `process.chdir("${home}"); await import("../tools/scripts/build/bundle.mjs");`,
  );
  const config = {
    plugins: [join(tools, "node_modules/@stryker-mutator/vitest-runner/dist/src/index.js")],
    testRunner: "vitest",
    testRunnerNodeArgs: ["--expose-gc"],
    // Tests import packages by name, so vitest does not know which sources they use.
    vitest: { related: false },
    mutate: sources,
    // The texts of messages are no promise.
    mutator: { excludedMutations: ["StringLiteral"] },
    // Tests wait for servers, and some mutants make them wait for ever.
    concurrency: 2 * availableParallelism(),
    timeoutMS: 30_000,
    // Else all tests run for each mutant in code that also runs between two tests. Only mutants of constants are left out by this.
    ignoreStatic: true,
    inPlace: true,
    disableTypeChecks: false,
    buildCommand: "node build.mjs",
    dryRunTimeoutMinutes: 20,
    reporters: ["json", "progress-append-only"],
    logLevel: "warn",
    ...options,
  };
  writeFileSync(join(copy, "stryker.config.json"), JSON.stringify(config));
  const { status } = await run(join(tools, "node_modules", ".bin", "stryker"), ["run"], { cwd: copy });
  if (status !== 0) throw new Error(`Stryker came to no result in ${home}: see what it says above`);
  return JSON.parse(readFileSync(join(copy, "reports/mutation/mutation.json"), "utf8")).files;
}

/** A busy machine can make tests too slow as well, so the mutants that hang or crash are counted apart. */
function hangs({ status, statusReason }) {
  return status === "Timeout" || status === "RuntimeError" || /^(?:Test|Hook) timed out/.test(statusReason);
}

/** A survivor keeps its reason as long as its line of code stays the same, wherever that moves. */
function summaryOf({ source, mutants }, known) {
  const lines = source.split("\n");
  const survivors = mutants
    .filter(({ status }) => status === "Survived" || status === "NoCoverage")
    .map(({ location: { start, end }, replacement }) => {
      const whole = lines[start.line - 1];
      const rest = end.line === start.line ? whole.slice(end.column - 1) : " …";
      const [code, mutant] = [whole.trim(), `${whole.slice(0, start.column - 1)}${replacement}${rest}`.trim()];
      const same = known.find((other) => other.code === code && other.mutant === mutant);
      return { line: start.line, code, mutant, reason: same?.reason ?? "" };
    });
  const killed = mutants.filter((mutant) => mutant.status === "Killed" && !hangs(mutant));
  return { killed: killed.length, hung: mutants.filter(hangs).length, survivors };
}
