import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { stripVTControlCharacters } from "node:util";
import { isSelected, openPostgres, openRedis } from "@dlock/testbed";
import { expect, onTestFinished, test } from "vitest";

const suite = fileURLToPath(new URL("child/suite.mjs", import.meta.url));

test.for([
  ["redis", openRedis],
  ["postgres", openPostgres],
] as const)("the store passes verrou's suite on %s", async ([backend, open], { skip }) => {
  skip(!isSelected(backend));
  const server = await open();
  onTestFinished(() => server.stop());
  const options = { env: { ...process.env, DLOCK_URL: server.url }, timeout: 200_000 };
  const output = await new Promise<string>((resolve) => {
    execFile(process.execPath, [suite], options, (_error, stdout, stderr) => resolve(stdout + stderr));
  });
  expect(stripVTControlCharacters(output)).toContain("25 passed (25)");
});
