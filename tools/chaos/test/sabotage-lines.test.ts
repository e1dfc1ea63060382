import { execFile } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { shortCells } from "../src/run/short-cells.js";

interface Line {
  name: string;
  file: string;
  edits: [string, string][];
  test?: string;
  backend?: string;
  nemesis?: string;
}

const inRoot = (path: string) => new URL(`../../../${path}`, import.meta.url);
const { lines } = (await import(inRoot("tools/chaos/mutation/sabotage-lines.mjs").href)) as { lines: Line[] };

test.each(lines)(
  "the entry $name quotes a line that exists once, and names the check that must detect its removal",
  (line) => {
    const source = readFileSync(inRoot(line.file), "utf8");
    for (const [text] of line.edits) expect(source.split(text).length - 1, text).toBe(1);
    if (line.test !== undefined) expect(existsSync(inRoot(line.test)), line.test).toBe(true);
    else expect(shortCells[line.backend!]?.map(({ nemesis }) => nemesis)).toContain(line.nemesis);
  },
);

test(".ci/run runs every test that an entry names", async () => {
  const args = ["node_modules/vitest/vitest.mjs", "list", "--filesOnly", "--json", "--project=release"];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: inRoot("") });
  const releaseFiles = (JSON.parse(stdout) as { file: string }[]).map(({ file }) => file);
  expect(releaseFiles).not.toEqual([]);
  const named = lines.flatMap((line) => (line.test === undefined ? [] : fileURLToPath(inRoot(line.test))));
  expect(releaseFiles.filter((file) => named.includes(file))).toEqual([]);
});
