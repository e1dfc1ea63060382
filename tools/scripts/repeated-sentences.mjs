// Fails if a sentence stands in two pages: each fact of the manual has one place.
import { readFileSync } from "node:fs";
import { writtenPages } from "./snippets/printed.mjs";

/** A shorter sentence may occur twice by chance. */
const minWords = 10;

const wordsOf = (text) => text.split(/\s+/).filter((word) => word !== "");

/** Returns the sentences of paragraphs, lists and cells, without marks. Code is left out: each example has to be complete. */
function sentencesOf(text) {
  return text
    .replaceAll(/^ *```[^]*?^ *```$|<!--[^]*?-->/gm, "")
    .replaceAll(/\[([^\]]*)\]\([^)]*\)/g, "$1")
    .replaceAll(/[`*_]/g, "")
    .split(/(?<=[.:?])\s|\||\n\n|^ *(?:-|\d+\.|#+) /m)
    .map((sentence) => wordsOf(sentence.toLowerCase().replace(/[.:?]\s*$/, "")))
    .filter((words) => words.length >= minWords)
    .map((words) => words.join(" "));
}

const firstPages = new Map();
for (const page of writtenPages()) {
  for (const sentence of new Set(sentencesOf(readFileSync(page, "utf8")))) {
    if (firstPages.has(sentence)) {
      console.error(`${page} repeats ${firstPages.get(sentence)}; link to it: ${sentence}`);
      process.exitCode = 1;
    } else {
      firstPages.set(sentence, page);
    }
  }
}
