// Which tests have to notice a mutant in the claims, holds and waiting of core.
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { root } from "../scripts/run.mjs";

const filesIn = (folder, ending) =>
  readdirSync(join(root, "packages/core", folder))
    .filter((name) => name.endsWith(ending))
    .map((name) => `packages/core/${folder}/${name}`);

/** Titles of tests that would cost too much for each mutant. Some start a process, in which no mutant is active. */
const slow = [
  "a process that",
  "a holder that dies",
  "1,000 local waiters",
  "1,000 tickets",
  "a hold does its later work",
  ".*starts its successor",
  ".*keeps none of those",
  "whose adapter is missing",
  "the default ttl is 30 seconds",
  "has one holder at a time",
  "the tenth createLocks",
  "the number of lock checks in acquireAll",
];
/** Titles of tests in real time, which a busy machine can fail: that would count as a kill. */
const timed = ["callers whose reply arrived while", "a caller that timed out before"];

/** `tests`: folders and files. */
const part = (folder, tests) => ({
  sources: filesIn(`src/${folder}`, ".ts"),
  tests: Object.fromEntries(
    tests
      .flatMap((name) =>
        name.includes("/") ? `packages/core/test/${name}.test.ts` : filesIn(`test/${name}`, ".test.ts"),
      )
      .map((file) => [file, `^(?!${[...slow, ...timed].join("|")})`]),
  ),
});
const common = ["api", "waiting", "warnings", "client/close", "client/force-release"];
const holding = [...common, "claims", "client", "holds", "recipes"];

export const coreParts = [
  part("claims", [...holding, "combinators/proposal"]),
  part("holds", holding),
  part("waiting", [
    ...common,
    "claims/tracked-claim",
    "client/growth",
    "client/late-task",
    "combinators/capacity",
    "holds/process-life",
  ]),
];
