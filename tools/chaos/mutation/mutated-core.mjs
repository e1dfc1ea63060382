// Which tests have to notice a mutant in the renewal, claims, holds, waiting and recipes of core.
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { root } from "../../scripts/run.mjs";

const filesIn = (folder, ending) =>
  readdirSync(join(root, "packages/core", folder))
    .filter((name) => name.endsWith(ending))
    .map((name) => `packages/core/${folder}/${name}`);

/** Titles of tests that would cost too much for each mutant. Some start a process, in which no mutant is active. */
const slow = [
  "node-cron ",
  "a process that",
  "a holder that dies",
  "1,000 local waiters",
  "1,000 tickets",
  "a hold does its later work",
  ".*starts its successor",
  ".*keeps none of those",
  "whose adapter is missing",
  "has one holder at a time",
  "the tenth createLocks",
  "the number of lock checks in acquireAll",
  "without a listener, a blocked job",
];
/** Titles of tests in real time, which a busy machine can fail: that would count as a kill. */
const timed = ["callers whose reply arrived while", "a caller that timed out before"];

/** A name is that of a folder, or that of a file without its ending. */
const filesOf = (names, parent, ending) =>
  names.flatMap((name) => {
    const file = `packages/core/${parent}/${name}${ending}`;
    return existsSync(join(root, file)) ? file : filesIn(`${parent}/${name}`, ending);
  });

const part = (sources, tests) => ({
  sources: filesOf(sources, "src", ".ts"),
  tests: Object.fromEntries(
    filesOf(tests, "test", ".test.ts").map((file) => [file, `^(?!${[...slow, ...timed].join("|")})`]),
  ),
});
const common = ["api", "engine/waiting", "engine/warnings", "locks/close", "locks/force-release"];
const holding = [...common, "engine/renewal", "engine/claims", "adapter-kit/lock", "locks", "engine/holds", "recipes"];
/** The first failure ends a mutant's run, so the tests that kill the most come first. */
const recipe = (sources, tests) => ({ ...part(sources, tests), inOrder: true });
const aroundRecipes = ["recipes/wrapped-locks", "engine/holds/process-life"];

export const coreParts = [
  part(["engine/renewal", "engine/claims"], [...holding, "combinators/proposal"]),
  part(["engine/holds"], holding),
  part(
    [
      "engine/lock-coordinator",
      "engine/waiting",
      ...["reentry", "try", "set", "choice", "queue"].map((way) => `engine/waiting/${way}`),
    ],
    [
      ...common,
      "engine/claims/tracked-claim",
      "locks/growth",
      "locks/late-task",
      "combinators/capacity",
      "engine/holds/process-life",
    ],
  ),
  recipe(
    ["recipes/tickets"],
    ["recipes/by-id", "recipes/ticket-retries", "recipes/tickets", "recipes/finished-runs", ...aroundRecipes],
  ),
  recipe(
    ["recipes/jobs"],
    [
      "recipes/job-marks",
      "recipes/once",
      "recipes/once-in-process",
      "recipes/once-outage",
      "recipes/finished-runs",
      ...aroundRecipes,
    ],
  ),
  recipe(
    ["recipes/permits", "recipes/with-set", "locks/acquire-all"],
    ["recipes/permits", "recipes/with-set", "locks/acquire-all", "recipes/wrapped-locks", "locks/growth"],
  ),
];
