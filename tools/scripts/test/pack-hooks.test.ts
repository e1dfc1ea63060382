import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { root } from "../run.mjs";

const script = (name: string) => join(root, "tools/scripts/build", name);
const readme = "See [the layout](LAYOUT.md#keys), [the guide](../guide.md) and [below](#below).";

/** Builds a small package. `prepack` runs the hook, and returns the folder that pnpm would pack. */
function build(fields = {}) {
  const cwd = mkdtempSync(join(tmpdir(), "dlock-pack-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  mkdirSync(join(cwd, "src"));
  const manifest = { name: "small", files: ["dist", "LAYOUT.md"], publishConfig: { directory: "packed" }, ...fields };
  const files = { "package.json": JSON.stringify(manifest), "README.md": readme, "LAYOUT.md": "", LICENSE: "" };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  writeFileSync(join(cwd, "src/index.ts"), "export const one = 1;");
  execFileSync(process.execPath, [script("bundle.mjs")], { cwd });
  const prepack = () => {
    execFileSync(process.execPath, [script("pack-hooks.mjs")], { cwd });
    return join(cwd, "packed");
  };
  return { cwd, prepack };
}

test("a packed README links only to packed files, and the repository's stays as it is", () => {
  const { cwd, prepack } = build();
  expect(readFileSync(join(prepack(), "README.md"), "utf8")).toMatch(
    /^See \[the layout]\(LAYOUT\.md#keys\), the guide \(\S*guide\.md\) and \[below]\(#below\)\.$/,
  );
  expect(readFileSync(join(cwd, "README.md"), "utf8")).toBe(readme);
});

test("code that looks like a link is packed as it is", () => {
  const { cwd, prepack } = build();
  const page = "Call `stream[Symbol.asyncIterator]()` or `on[name](event)`.\n\n```js\non[name](event);\n```\n";
  writeFileSync(join(cwd, "LAYOUT.md"), page);
  expect(readFileSync(join(prepack(), "LAYOUT.md"), "utf8")).toBe(page);
});

test("a package with a public repository links to it instead", () => {
  const { prepack } = build({ repository: { url: "git+https://github.com/OWNER/NAME.git" } });
  expect(readFileSync(join(prepack(), "README.md"), "utf8")).toMatch(
    /\(LAYOUT\.md#keys\), \[the guide]\(https:\/\/github\.com\/OWNER\/NAME\/blob\/main\/\S*guide\.md\)/,
  );
});

test("the bundles that another build or an earlier tarball has left behind are not packed", () => {
  const { cwd, prepack } = build();
  for (const folder of [cwd, prepack()]) writeFileSync(join(folder, "dist/shared-old.js"), "");
  expect(readdirSync(join(prepack(), "dist"))).toEqual(["index.js"]);
});

test("a packed bundle names no source map, and the built one still does", () => {
  const { cwd, prepack } = build();
  const [packed, built] = [prepack(), cwd].map((folder) => readFileSync(join(folder, "dist/index.js"), "utf8"));
  expect(packed).not.toContain("sourceMappingURL");
  expect(built).toContain("sourceMappingURL");
});
