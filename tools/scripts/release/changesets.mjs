import { readdirSync, readFileSync } from "node:fs";

const sections = ["Safety", "Added", "Changed", "Fixed"];

/** @typedef {{ file: string, step: string, entries: { section: string, line: string }[] }} Changeset */

/** @type {(folder: string) => Changeset[]} */
export function readChangesets(folder) {
  return readdirSync(folder)
    .filter((name) => name.endsWith(".md") && name !== "README.md")
    .map((name) => parseChangeset(`${folder}/${name}`, readFileSync(`${folder}/${name}`, "utf8")));
}

/**
 * Returns the changelog's lines for a changeset, and the largest version bump that it requests.
 *
 * @type {(file: string, text: string) => Changeset}
 */
export function parseChangeset(file, text) {
  const [, header = "", body = ""] = /^---\n([^]*?)\n---\n\s*([^]*?)\s*$/.exec(text.replaceAll("\r\n", "\n")) ?? [];
  const step = ["major", "minor", "patch"].find((name) => new RegExp(`: ["']?${name}`).test(header));
  const packages = header.match(/(?<=@dlock\/)\w+/g);
  if (step === undefined || packages === null) {
    throw new Error(`${file} names no package with major, minor or patch. Write it with: npx changeset`);
  }
  const entries = body.split(/\n+/).map((line) => {
    const [, section = "", change] = /^(\w+): (.+)$/.exec(line) ?? [];
    if (!sections.includes(section)) {
      throw new Error(`${file}: begin each line with one of ${sections.join(", ")}, and a colon. Found: ${line}`);
    }
    return { section, line: `- **${packages.join(", ")}:** ${change}\n` };
  });
  return { file, step, entries };
}

/** @type {(changesets: Changeset[]) => string} */
export function releaseNotes(changesets) {
  const entries = changesets.flatMap((changeset) => changeset.entries);
  const parts = sections.flatMap((heading) => {
    const lines = entries.filter(({ section }) => section === heading).map(({ line }) => line);
    return lines.length === 0 ? [] : [`### ${heading}\n\n${lines.join("")}\n`];
  });
  return parts.join("");
}
