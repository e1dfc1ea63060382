// Stands behind every script of the root package.json: prepares the house, then runs what was asked for.
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { runBusy } from "./busy.mjs";
import { check } from "./check.mjs";
import { build, checkNode, getPnpm, install, npx, PreparationError, say } from "./prepare.mjs";
import { root, run } from "./run.mjs";

const [name, ...args] = process.argv.slice(2);
const vitest = ["node_modules/vitest/vitest.mjs", "run", ...args];
/**
 * Node 20 reads all certificates of NODE_EXTRA_CA_CERTS when it starts, which triples the cost of a start. Tests and fault runs start
 * thousands of processes, and their servers have certificates of their own. Only a lent server may need the variable.
 */
const isLent = Object.keys(process.env).some((variable) => /^DLOCK_TEST_\w+_URL$/.test(variable));
const quickStart = isLent ? {} : { NODE_EXTRA_CA_CERTS: undefined };

const commands = {
  demo: () => watched((env) => run(process.execPath, ["examples/flash-sale/dist/main.js", ...args], { env })),
  "demo:page": () => run(process.execPath, ["examples/flash-sale/dist/page.js"]),
  "demo:docker": async () => (await import("../docker/demo.mjs")).demoOnDocker(args),
  example: async () => (await import("./example.mjs")).runExample(args),
  // Who names tests means these.
  test: () => test(args.length === 0 ? "usual" : ""),
  "test:all": () => test(""),
  "test:others": () => test("others"),
  fuzz,
  "test:interop": () => run(process.execPath, [...vitest, "--config", "vitest.interop.config.ts"]),
  "test:busy": () => runBusy([process.execPath, vitest[0], "run"], args),
  "test:apps": () => run(process.execPath, ["scripts/apps.mjs", ...args]),
  "test:drivers": () => run(process.execPath, ["scripts/drivers.mjs", ...args]),
  "test:nodes": testNodes,
  "test:versions": () => run(process.execPath, ["scripts/versions.mjs", ...args]),
  bench,
  chaos,
  soak: () => run(process.execPath, ["chaos/dist/soak.js", ...args]),
  mutate: () => run(process.execPath, ["chaos/mutate.mjs", ...args]),
  access,
  check: () => scheduleAsBatch().then(check),
  generate,
  docs,
  version: () => run(process.execPath, ["scripts/version.mjs"]),
  release: () => run("pnpm", ["--recursive", "publish", ...args]),
};

/** Runs the tests of a part that `vitest.config.ts` knows. */
async function test(part) {
  await scheduleAsBatch();
  return run(process.execPath, vitest, { env: { ...quickStart, DLOCK_TEST_PART: part } });
}

/**
 * Tells Linux that the programs which start from now on are batch jobs: one that wakes up lets the running one finish its time slice. Dozens
 * of clients and servers then interrupt each other less often, and need less processor time. Does nothing where there is no `chrt`.
 */
async function scheduleAsBatch() {
  await run("chrt", ["--batch", "--pid", "0", String(process.pid)], { show: false });
}

/** Spoils what servers answer for as many rounds as are asked for, and plays twelve times as many schedules on the model; files among the arguments choose whose. */
function fuzz() {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: { seed: { type: "string" }, rounds: { type: "string", default: "500" } },
  });
  const seed = values.seed ?? String(Date.now() % 1_000_000);
  console.log(`seed ${seed}, ${values.rounds} rounds for each driver and strategy`);
  const env = { DLOCK_FUZZ_SEED: seed, DLOCK_FUZZ_ROUNDS: values.rounds };
  const kinds = /(?:fuzz|model)\.test\.ts$/;
  const filesOf = (folder) =>
    readdirSync(folder, { recursive: true, encoding: "utf8" })
      .filter((name) => kinds.test(name) && !name.includes("node_modules"))
      .map((name) => `${folder}/${name}`);
  const files = positionals.length > 0 ? positionals.flatMap(filesOf) : ["fuzz.test", "model.test"];
  return run(process.execPath, ["node_modules/vitest/vitest.mjs", "run", ...files], { env });
}

/** Compares dlock with others; `outage` is a program of its own. The page is formatted like any other. */
async function bench() {
  const [first, ...rest] = args;
  if (first === "outage") return run(process.execPath, ["bench/outage.mjs", ...rest]);
  const isOwnProgram = first === "growth" || first === "sizing";
  const program = isOwnProgram ? ["--expose-gc", `bench/dist/${first}.js`, ...rest] : ["bench/dist/main.js", ...args];
  const { status } = await run(process.execPath, program);
  if (args.includes("--write") || args.includes("--report")) {
    await run("oxfmt", ["docs/performance.md", "bench/results"]);
    // The README has figures from the results.
    await generate();
  }
  return { status };
}

/** Runs faults. The page is formatted like any other. */
async function chaos() {
  // The long run publishes times, which must be those of ordinary processes.
  if (args.includes("--short")) await scheduleAsBatch();
  const result = await run(process.execPath, ["chaos/dist/main.js", ...args], { env: quickStart });
  if (args.includes("--report")) await run("oxfmt", ["docs/faults.md"]);
  return result;
}

/** Writes the files that are made from the providers, the benchmarks and the schema. */
async function generate() {
  const { status } = await run(process.execPath, ["scripts/guarantees.mjs"]);
  return status === 0 ? run(process.execPath, ["scripts/reference.mjs"]) : { status };
}

/** Serves the site, builds it, or tests it: in a browser (`look`), or by doing what its pages tell a new user to do (`follow`). */
async function docs() {
  const [task = "dev", ...rest] = args;
  if (task === "follow") return run(process.execPath, ["scripts/follow.mjs"]);
  const { status } = await run("turbo", ["run", task === "look" ? "site" : "api", "--output-logs=errors-only"]);
  if (status !== 0) return { status };
  const program = task === "look" ? ["site/look.mjs"] : ["node_modules/vitepress/bin/vitepress.js", task];
  return run(process.execPath, [...program, ...rest], { cwd: join(root, "docs") });
}

/** Fails also when a process that the program started, and may have forgotten, did not catch an error. */
async function watched(program) {
  const { UncaughtErrors } = await import("../packages/testbed/dist/index.js");
  const errors = UncaughtErrors.watch();
  try {
    const result = await program(errors.env);
    errors.check();
    return result;
  } finally {
    errors.close();
  }
}

function access() {
  return run(process.execPath, ["access/dist/main.js", ...args]);
}

async function testNodes() {
  let failed = 0;
  for (const node of ["node@22", "node@24", "node@26"]) {
    say(`test under ${node}`);
    const { status } = await npx(node, ["node", ...vitest]);
    if (status !== 0) failed += 1;
  }
  return { status: failed };
}

// npm passes a signal on to the shell between the two only, which may end without a word to this process.
const parent = process.ppid;
if (process.env.npm_lifecycle_event === name)
  setInterval(() => process.ppid === parent || process.kill(process.pid, "SIGTERM"), 500).unref();

try {
  checkNode();
  const pnpmFolder = await getPnpm();
  if (name === "pnpm") {
    process.exitCode = (await run("pnpm", args)).status;
  } else {
    // Set by .ci/run, whose commands run side by side: none may write what another one reads.
    if (process.env.DLOCK_PREPARED === undefined) {
      await install(pnpmFolder);
      await build();
    }
    say(name);
    process.exitCode = (await commands[name]()).status;
  }
} catch (error) {
  if (!(error instanceof PreparationError)) throw error;
  console.error(`dlock: ${error.message}`);
  process.exitCode = 1;
}
