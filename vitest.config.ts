import { availableParallelism } from "node:os";
import { configDefaults, defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { Verdict } from "./packages/testbed/dist/vitest-verdict.js";

// Leaving a backend out is explicit: `DLOCK_TEST_BACKENDS`, a list or `none`. The testbed says at the end what was run.
// A package of one backend is left out whole; the tests of packages/sql, which has several, ask `isSelected`.
const chosen = process.env["DLOCK_TEST_BACKENDS"];
const leftOut = ["redis", "zookeeper"].filter((backend) => chosen && !chosen.split(",").includes(backend));

/** What a change seldom breaks, and what takes long. The tests of a new file belong to every run, unless its name is of one of these kinds. */
const seldom = [
  // Programs, and the tools of the tests.
  "{examples,chaos,access}/**/*.test.ts",
  "packages/{testbed,conformance}/test/{broken,engine,network,processes,runners,servers,time}/**/*.test.ts",
  // Further deployments: one server of each backend meets every law.
  "packages/**/*{cluster,sentinel,ensemble,failover,standby,pgbouncer,released}*{,/**/*}.test.ts",
  "packages/redis/test/redlock/fleet.test.ts",
  "packages/**/{quorum,client-libraries,notify,connection,layout}-laws.test.ts",
  // Broken, encrypted, slow, hostile and random peers.
  "packages/**/{faults,session-faults,database,outage,poison,credentials,connections,postgres}.test.ts",
  "packages/**/{reasons,read-only,restored,switchover,silent-server,proxies}.test.ts",
  "packages/**/*{tls,rotation,clear-text,slow,starved,foreign,flood,fuzz,model,hostile,corrupt,changed-clock,locked-table,slots-short,rights,nested}*.test.ts",
  // Of the adapters: odd names, secrets in errors, rights, other clients, many holders, old rows, ORMs and other libraries.
  "packages/{redis,sql,zookeeper}/**/{*-names,schema-resolution,secrets,acl,refusals}.test.ts",
  "packages/{redis,sql,zookeeper}/**/{strangers,untrusted-messages,crowd,sweep,executors,installed-libraries}.test.ts",
  // Locks in transactions, with every server and strategy. The other files of that folder test them too.
  "packages/sql/test/transaction/transactions.test.ts",
];
/** Which of them run: the `usual` tests, the `others`, or all. */
const part = process.env["DLOCK_TEST_PART"];

const hints: Readonly<Record<string, string>> = {
  usual:
    "left out: faults, TLS, clusters, poolers, hostile and slow servers, odd names, secrets, rights, crowds, ORMs, many cases of SQL transactions, random schedules, examples, chaos (npm run test:all)",
  others: "left out: what npm test runs",
};

/** The ends of the names of files that take long. */
const long = `laws connections version migration tls-close tls-expiry tls ensemble access any-backend sqlite-rights
  transactions slow-link processes refusals flash-sale flood faults queue broken fuzz model memory combinator
  verdict deadlock wrong-grants cluster-changes cluster-outage reasons read-only starved-holder nested credentials
  restored slow-servers slots-short locked-table unread-rejections executors`.split(/\s+/);

/** What takes long comes first, or the last file would run alone in the end. */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isLong = ({ moduleId }: TestSpecification) => long.some((name) => moduleId.endsWith(`${name}.test.ts`));
    const sorted = await super.sort(files);
    return [...sorted.filter(isLong), ...sorted.filter((file) => !isLong(file))];
  }
}

export default defineConfig({
  test: {
    include:
      part === "others" ? seldom : ["{packages,examples}/*/test/**/*.test.ts", "{chaos,access}/test/**/*.test.ts"],
    exclude: [
      ...configDefaults.exclude,
      ...leftOut.map((backend) => `packages/${backend}/**`),
      ...(part === "usual" ? seldom : []),
    ],
    // Of some files every test needs a server that is left out.
    passWithNoTests: Boolean(chosen),
    pool: "forks",
    // A process for each file would cost as much processor time as a tenth of the tests. So a test undoes what it does to its process.
    // With a name, most files run no test, and then no hook that would stop their servers: the end of their process does.
    isolate: process.argv.some((argument) => /^(?:-t|--testNamePattern)/.test(argument)),
    // Tests wait more than they work: three for each processor keep it busy. There are ports for twenty processes, including child processes of tests.
    maxWorkers: Math.min(10, 3 * availableParallelism()),
    sequence: { sequencer: LongestFirst },
    // Built code is what users get: Node loads it by itself, once for a process. The hooks of `setupFiles` are needed for each file.
    server: { deps: { external: [/\/packages\/\w+\/dist\//], inline: [/\/testbed\/dist\/vitest-\w+\.js$/] } },
    execArgv: [
      // Tests that look for leaks force a collection.
      "--expose-gc",
      // With more room, the other collections take less time. Threads that help find no free processor.
      "--min-semi-space-size=32",
      "--max-semi-space-size=32",
      "--initial-old-space-size=400",
      "--single-threaded-gc",
      // Each file runs other code, and only for seconds: to compile it thoroughly, or twice, costs more than it saves.
      "--no-turbo-inlining",
      "--no-flush-bytecode",
    ],
    // An error that nobody catches in a child process fails the test that started it.
    setupFiles: ["uncaught", "rejections"].map((name) => `packages/testbed/dist/vitest-${name}.js`),
    // `Verdict` repeats what failed, alone and at the end. This is no number, so that it can tell which tests say `retry: 0` themselves.
    retry: { count: 0 },
    // `judge` of @dlock/conformance leaves that to it. `DLOCK_PACE=3` shows whether a test passes at the pace of a busy machine.
    env: { DLOCK_PACE: process.env["DLOCK_PACE"] ?? "1" },
    // What is waited for has an end of its own, by a clock that knows when the machine is busy: these end what hangs.
    testTimeout: 300_000,
    hookTimeout: 300_000,
    // What is waited for comes late on a busy machine; where time is what a test is about, it says so itself.
    expect: { poll: { timeout: 20_000 } },
    // A message says which values were wrong, not how many: often it is all that is left of a run elsewhere.
    chaiConfig: { truncateThreshold: 0 },
    // Sees to real servers, and says at the end which were run.
    globalSetup: ["packages/testbed/dist/vitest.js"],
    reporters: ["default", "json", new Verdict(hints[part ?? ""])],
    outputFile: { json: ".vitest-results.json" },
    coverage: { include: ["packages/*/src/**"] },
  },
});
