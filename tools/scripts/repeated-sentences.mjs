// Fails if a sentence appears on two pages, because the manual states each fact once.
import { readFileSync } from "node:fs";
import { writtenPages } from "./snippets/printed.mjs";

/** A shorter sentence may occur twice by chance. */
const minWords = 10;

const wordsOf = (text) => text.split(/\s+/).filter((word) => word !== "");

/** Returns the sentences of a page without markup. It skips code blocks, because each example must be complete. */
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
