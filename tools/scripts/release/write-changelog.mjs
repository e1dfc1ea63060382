// Moves the changesets to the top of CHANGELOG.md, and records the released API. The manifests already have the number
// of the release, so this does not run `changeset version`, which would raise it again.
import { readdirSync, readFileSync, rmSync } from "node:fs";
import { update } from "../generate/generated-file.mjs";
import { run } from "../run.mjs";

const headings = { major: "Changes that break code", minor: "New", patch: "Fixed" };
/** The suffix that a version must have to contain each kind of change. */
const endings = { major: ".0.0", minor: ".0", patch: "" };
const setVersion = "pnpm --filter scripts release:next VERSION";

function fail(message) {
  console.error(message);
  process.exit(1);
}

/** Returns the changelog entry of a changeset, and the largest version bump that it requests. */
function read(file) {
  const [, packages = "", text] = /^---\n([^]*?)\n---\n\s*([^]*?)\s*$/.exec(readFileSync(file, "utf8")) ?? [];
  const step = Object.keys(headings).find((name) => new RegExp(`: ["']?${name}`).test(packages));
  if (step === undefined) fail(`${file} names no package with major, minor or patch. Write it with: npx changeset`);
  return { file, step, entry: text.startsWith("- ") ? text : `- ${text.replaceAll("\n", "\n  ")}` };
}

const { version } = JSON.parse(readFileSync("packages/core/package.json", "utf8"));
const [head, ...releases] = readFileSync("CHANGELOG.md", "utf8").split(/^(?=## )/m);
if (releases.some((release) => release.startsWith(`## ${version}\n`))) {
  fail(`CHANGELOG.md already has ${version}. Set the next version with: ${setVersion}`);
}
const changes = readdirSync(".changeset")
  .filter((name) => name.endsWith(".md") && name !== "README.md")
  .map((name) => read(`.changeset/${name}`));
if (changes.length === 0) fail("There are no changesets. Add one with: npx changeset");
for (const { file, step } of changes) {
  if (!version.endsWith(endings[step])) fail(`${file} needs a ${step} release, not ${version}. Run: ${setVersion}`);
}

const { status } = await run(process.execPath, ["tools/scripts/check/released-api.mjs", "--write"]);
if (status !== 0) process.exit(status);

const sections = Object.entries(headings).flatMap(([step, heading]) => {
  const entries = changes.filter((change) => change.step === step).map(({ entry }) => entry);
  return entries.length === 0 ? [] : [`### ${heading}\n\n${entries.join("\n")}\n`];
});
await update("CHANGELOG.md", () => [head, `## ${version}\n\n${sections.join("\n")}\n`, ...releases].join(""));
for (const { file } of changes) rmSync(file);
console.log(`CHANGELOG.md and released.txt now describe ${version}.`);
