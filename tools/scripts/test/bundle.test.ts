import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { root } from "../run.mjs";

function bundle(specifier: string): { readonly status: number | null; readonly stderr: string } {
  const cwd = mkdtempSync(join(tmpdir(), "dlock-bundle-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  mkdirSync(join(cwd, "src/parts"), { recursive: true });
  writeFileSync(join(cwd, "package.json"), '{ "name": "small" }');
  writeFileSync(join(cwd, "src/index.ts"), `export { one } from "${specifier}";`);
  writeFileSync(join(cwd, "src/parts/one.ts"), "export const one = 1;");
  // Without NODE_OPTIONS, the expected error does not fail the run.
  const env = { ...process.env, NODE_OPTIONS: "" };
  return spawnSync(process.execPath, [join(root, "tools/scripts/build/bundle.mjs")], { cwd, env, encoding: "utf8" });
}

test("a build that takes a source file for another package fails", () => {
  expect(bundle("./parts/one.js").status).toBe(0);
  expect(bundle("src/parts/one.js")).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("src/parts/one.js was left out of the build of small") as string,
  });
});
