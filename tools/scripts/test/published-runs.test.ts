import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";

const root = new URL("../../../", import.meta.url);
const git = (...args: string[]): string => execFileSync("git", args, { cwd: root, encoding: "utf8" }).trim();
const distinct = (path: string, pattern: RegExp): string[] => [
  ...new Set(readFileSync(new URL(path, root), "utf8").match(pattern)),
];

const benchmarks = "tools/bench/results/runs.csv";
const commitPatterns = {
  [benchmarks]: /(?<=dlock at )\w+/g,
  "tools/chaos/results/cells.csv": /(?<=^[^,\n]+,[^,\n]+,)[\da-f]{7,}/gm,
  "tools/chaos/results/versions.json": /(?<="commit": ")[\da-f]+/g,
};

test.for(Object.entries(commitPatterns))("%s names only commits of this branch", ([path, pattern], { skip }) => {
  skip(git("rev-parse", "--is-shallow-repository") === "true", "the clone is shallow");
  const history = git("rev-list", "HEAD").split("\n");
  const commits = distinct(path, pattern);
  expect(commits).not.toEqual([]);
  expect(commits.filter((commit) => !history.some((hash) => hash.startsWith(commit)))).toEqual([]);
});

test("all benchmark figures come from one commit, one version of Node and one kind of machine", () => {
  const advice = "Run: pnpm --filter bench results";
  expect(distinct(benchmarks, commitPatterns[benchmarks]), advice).toHaveLength(1);
  expect(distinct(benchmarks, /Node [\d.]+; [^,]+/g), advice).toHaveLength(1);
});
