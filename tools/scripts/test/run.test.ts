import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { run } from "../run.mjs";

test("the arguments of a program in node_modules/.bin stay text, although Windows needs a shell for it", async () => {
  const folder = mkdtempSync(join(tmpdir(), "dlock run "));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "print.cjs"), "console.log(JSON.stringify(process.argv.slice(2)))");
  writeFileSync(join(folder, "print-arguments"), '#!/bin/sh\nexec node "${0%/*}/print.cjs" "$@"\n', { mode: 0o755 });
  writeFileSync(join(folder, "print-arguments.cmd"), '@node "%~dp0print.cjs" %*\r\n');
  const args = ["a b", "", "%PATH%", "100%", "$HOME", "a&b|c>d", "^(x)!", 'say "a&b"', "C:\\my shop\\", 'a\\"b', "é"];
  const env = { PATH: `${folder}${delimiter}${process.env["PATH"] ?? ""}` };
  expect(await run("print-arguments", args, { show: false, env })).toEqual({
    status: 0,
    output: `${JSON.stringify(args)}\n`,
  });
});
