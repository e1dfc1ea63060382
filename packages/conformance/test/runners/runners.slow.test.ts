import { execFile } from "node:child_process";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { laws, type Harness } from "@dlock/conformance";
import { describe, expect, test } from "vitest";

const { harness, isWanted } = (await import(new URL("./harness.mjs", import.meta.url).href)) as {
  readonly harness: Harness;
  readonly isWanted: (id: string) => boolean;
};
const all = laws(harness).filter(({ id }) => isWanted(id));
const skipped = all.filter(({ skip }) => skip !== undefined);

interface Outcome {
  readonly status: number;
  readonly output: string;
}

function node(args: readonly string[], env: Readonly<Record<string, string>> = {}): Promise<Outcome> {
  // This variable of the test runner must not reach the runners that are started here.
  const { NODE_TEST_CONTEXT: _, ...rest } = process.env;
  return new Promise((resolve) => {
    execFile(process.execPath, args, { env: { ...rest, ...env } }, (error, stdout, stderr) =>
      resolve({ status: typeof error?.code === "number" ? error.code : 0, output: stdout + stderr }),
    );
  });
}

const nodeTest = fileURLToPath(new URL("./node-test.mjs", import.meta.url));
const concurrentNodeTest = fileURLToPath(new URL("./node-test-concurrent.mjs", import.meta.url));
const mochaFile = fileURLToPath(new URL("./mocha.mjs", import.meta.url));
const mocha = createRequire(import.meta.url).resolve("mocha/bin/mocha.js");
const brokenProviderEnv = { FALSE_GUARANTEE: "1" };

// memory.test.ts covers running the suite under Vitest.
describe("the conformance tests run under", () => {
  test.concurrent("node:test, which reports skips with their reasons", async () => {
    const { status, output } = await node(["--test", "--test-reporter=tap", nodeTest]);
    expect(output).toContain(`# pass ${all.length - skipped.length}`);
    expect(output).toContain(`# skipped ${skipped.length}`);
    expect(output).toContain("(harness has no spawn)");
    expect(status).toBe(0);
  });

  test.concurrent("node:test, several at a time", async () => {
    const { status, output } = await node(["--test", "--test-reporter=tap", concurrentNodeTest], { TTL: "600" });
    expect(output).toContain(`# pass ${all.length - skipped.length}`);
    expect(status).toBe(0);
  });

  test.concurrent("node:test, which fails when a conformance test fails", async () => {
    const { status, output } = await node(["--test", "--test-reporter=tap", nodeTest], brokenProviderEnv);
    expect(output).toContain("# fail 1");
    expect(status).toBe(1);
  });

  test.concurrent("mocha, which reports skips with their reasons", async () => {
    const { status, output } = await node([mocha, mochaFile]);
    expect(output).toContain(`${all.length - skipped.length} passing`);
    expect(output).toContain(`${skipped.length} pending`);
    expect(output).toContain("(harness has no spawn)");
    expect(status).toBe(0);
  });

  test.concurrent("mocha, which fails when a conformance test fails", async () => {
    const { status, output } = await node([mocha, mochaFile], brokenProviderEnv);
    expect(output).toContain("1 failing");
    expect(status).toBe(1);
  });
});
