// Keeps the manual short: no page has more words than its budget, and no sentence stands in two pages. Words are counted as `wc -w` does.
import { readFileSync } from "node:fs";
import { writtenPages } from "./snippets/printed.mjs";

/** The words that a page may have, unless `budgets` names it. */
const usualBudget = 700;
/** To raise a budget is fine when a page has more to say. First look for what it says twice. */
const budgets = {
  "CONTRIBUTING.md": 1_700,
  "README.md": 1_000,
  "SUPPORT.md": 1_100,
  "chaos/README.md": 1_400,
  "docs/architecture.md": 1_600,
  "docs/configuration-reference.md": 2_100,
  "docs/design.md": 2_200,
  "docs/errors.md": 1_900,
  "docs/glossary.md": 900,
  "docs/locks.md": 1_800,
  "docs/performance.md": 1_000,
  "docs/production.md": 1_000,
  "docs/promises.md": 800,
  "docs/redis.md": 900,
  "docs/sql.md": 1_300,
  "docs/transactions.md": 1_400,
  "docs/zookeeper.md": 800,
  "packages/conformance/README.md": 1_200,
  "packages/redis/LAYOUT.md": 1_600,
  "packages/sql/LAYOUT.md": 1_000,
  "packages/zookeeper/LAYOUT.md": 1_300,
};
/** A shorter sentence may come about twice by itself. */
const leastWords = 10;

const wordsOf = (text) => text.split(/\s+/).filter((word) => word !== "");

/** Returns the sentences of paragraphs, lists and cells, without marks. Code is left out: each example has to be complete. */
function sentencesOf(text) {
  return text
    .replaceAll(/^ *```[^]*?^ *```$|<!--[^]*?-->/gm, "")
    .replaceAll(/\[([^\]]*)\]\([^)]*\)/g, "$1")
    .replaceAll(/[`*_]/g, "")
    .split(/(?<=[.:?])\s|\||\n\n|^ *(?:-|\d+\.|#+) /m)
    .map((sentence) => wordsOf(sentence.toLowerCase().replace(/[.:?]\s*$/, "")))
    .filter((words) => words.length >= leastWords)
    .map((words) => words.join(" "));
}

const pages = writtenPages();
const problems = Object.keys(budgets)
  .filter((page) => !pages.includes(page))
  .map((page) => `${page} has a budget, but does not exist`);
const firstPlace = new Map();
let total = 0;
for (const page of pages) {
  const text = readFileSync(page, "utf8");
  const [words, budget] = [wordsOf(text).length, budgets[page] ?? usualBudget];
  total += words;
  if (words > budget) problems.push(`${page} has ${words} words, and a budget of ${budget} in scripts/prose.mjs`);
  for (const sentence of new Set(sentencesOf(text))) {
    if (firstPlace.has(sentence)) problems.push(`${page} repeats ${firstPlace.get(sentence)}; link to it: ${sentence}`);
    else firstPlace.set(sentence, page);
  }
}
for (const problem of problems) console.error(problem);
console.log(`${pages.length} pages have ${total} words, ${problems.length} problems`);
process.exitCode = problems.length === 0 ? 0 : 1;
