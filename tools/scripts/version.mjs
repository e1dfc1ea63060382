// Bumps the version of all packages, moves the changesets to the top of CHANGELOG.md, and records the released API.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { run } from "./run.mjs";

const headings = { major: "Changes that break code", minor: "New", patch: "Fixed" };

/** Returns the changelog entry of a changeset, and the largest version bump that it requests. */
function read(file) {
  const [, packages, text] = /^---\n([^]*?)\n---\n([^]*)$/.exec(readFileSync(`.changeset/${file}`, "utf8"));
  const step = Object.keys(headings).find((name) => packages.includes(`: ${name}`));
  return { step, entry: `- ${text.trim().replaceAll("\n", "\n  ")}` };
}

const changes = readdirSync(".changeset")
  .filter((name) => name.endsWith(".md") && name !== "README.md")
  .map(read);
if (changes.length === 0) {
  console.error("There are no changesets. Add one with: npx changeset");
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
