// Gives all packages the next version, moves what the changesets say to the top of CHANGELOG.md, and records what it offers.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { run } from "./run.mjs";

const headings = { major: "Changes that break code", minor: "New", patch: "Fixed" };

/** Returns what a changeset tells users, and the largest step that it asks for. */
function read(file) {
  const [, packages, text] = /^---\n([^]*?)\n---\n([^]*)$/.exec(readFileSync(`.changeset/${file}`, "utf8"));
  const step = Object.keys(headings).find((name) => packages.includes(`: ${name}`));
  return { step, entry: `- ${text.trim().replaceAll("\n", "\n  ")}` };
}

const changes = readdirSync(".changeset")
  .filter((name) => name.endsWith(".md") && name !== "README.md")
  .map(read);
if (changes.length === 0) {
  console.error("there are no changesets: npx changeset writes one");
  process.exit(1);
}
for (const [program, ...args] of [
  ["changeset", "version"],
  [process.execPath, "tools/scripts/surface.mjs", "--write"],
]) {
  const { status } = await run(program, args);
  if (status !== 0) process.exit(status);
}

const { version } = JSON.parse(readFileSync("packages/core/package.json", "utf8"));
const sections = Object.entries(headings).flatMap(([step, heading]) => {
  const entries = changes.filter((change) => change.step === step).map(({ entry }) => entry);
  return entries.length === 0 ? [] : [`### ${heading}\n\n${entries.join("\n")}\n`];
});
const [head, ...releases] = readFileSync("CHANGELOG.md", "utf8").split(/^(?=## )/m);
const release = `## ${version}\n\n${sections.join("\n")}\n`;
writeFileSync("CHANGELOG.md", [head, release, ...releases].join(""));
