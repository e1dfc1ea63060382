// Which tests have to notice a mutant in the claims, holds and waiting of core.
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { root } from "../scripts/run.mjs";

const filesIn = (folder, ending) =>
  readdirSync(join(root, "packages/core", folder))
    .filter((name) => name.endsWith(ending))
    .map((name) => `packages/core/${folder}/${name}`);

/** Titles of tests that would cost a second for each mutant. Some start a process, in which no mutant is active. */
const slow = [
  "a process that",
  "a holder that dies",
  "1 000 local waiters",
  "a hold does its later work",
  ".*starts its successor",
  ".*keeps none of those",
  "whose adapter is missing",
  "without a ttl it is half",
];
const tests = ["api", "claims", "client", "holds", "recipes", "waiting", "warnings"]
  .flatMap((folder) => filesIn(`test/${folder}`, ".test.ts"))
  .map((file) => [file, `^(?!${slow.join("|")})`]);

export const coreParts = ["claims", "holds", "waiting"].map((folder) => ({
  sources: filesIn(`src/${folder}`, ".ts"),
  tests: Object.fromEntries(tests),
}));
