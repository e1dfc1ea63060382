import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { UncaughtErrors } from "@dlock/testbed";
import { expect, onTestFinished, test } from "vitest";
import { runVitest } from "../run-vitest.js";

async function run(program: string, errors: UncaughtErrors): Promise<unknown> {
  const env = { ...process.env, ...errors.env };
  const args = ["--input-type=module", "-e", program];
  return promisify(execFile)(process.execPath, args, { env }).then(
    () => 0,
    (error: { code: unknown }) => error.code,
  );
}

function watch(): UncaughtErrors {
  const errors = UncaughtErrors.watch();
  onTestFinished(() => errors.close());
  return errors;
}

for (const [what, program, status] of [
  ["thrown", 'setTimeout(function culprit() { throw new Error("oh") })', 1],
  [
    "thrown and swallowed",
    'process.on("uncaughtException", () => {}); setTimeout(function culprit() { throw new Error("oh") })',
    0,
  ],
  ["a rejection", 'setTimeout(async function culprit() { throw new Error("oh") })', 1],
  [
    "a rejection, swallowed",
    'process.on("unhandledRejection", () => {}); process.on("uncaughtException", () => {}); setTimeout(async function culprit() { throw new Error("oh") })',
    0,
  ],
  ["a rejection of the module", 'async function culprit() { throw new Error("oh") } await culprit()', 1],
  [
    "an error event without a listener",
    'import { EventEmitter } from "node:events"; setTimeout(function culprit() { new EventEmitter().emit("error", new Error("oh")) })',
    1,
  ],
  [
    "in a child of the child",
    'import { execFileSync } from "node:child_process"; try { execFileSync(process.execPath, ["-e", "setTimeout(function culprit() { throw new Error(`oh`) })"], { stdio: "ignore" }) } catch {}',
    0,
  ],
] as const) {
  test(`an uncaught error in a child is reported with its stack: ${what}`, async () => {
    const errors = watch();
    expect(await run(program, errors)).toBe(status);
    expect(() => errors.check()).toThrow(/did not catch an error:\n.*process \d+[^]*Error: oh\n[^]*culprit/);
    expect(errors.take()).toEqual([]);
  });
}

test("a child that runs out of memory is reported", async () => {
  const errors = watch();
  const env = { ...process.env, ...errors.env };
  const program = "const all = []; for (;;) all.push(new Array(1e5).fill(1.5))";
  const args = ["--max-old-space-size=20", "-e", program];
  await promisify(execFile)(process.execPath, args, { env }).catch(() => {});
  expect(() => errors.check()).toThrow(/did not catch an error:\n.*heap.* in process \d+ \(/);
  expect(errors.take()).toEqual([]);
});

test("a caught error and a killed child are not reported", async () => {
  const errors = watch();
  await run('try { throw new Error("oh") } catch {} Promise.reject(new Error("oh")).catch(() => {})', errors);
  await run('process.kill(process.pid, "SIGKILL")', errors);
  await run("process.exit(3)", errors);
  errors.check();
});

const child = (program: string, options = ""): string =>
  `spawn(process.execPath, ["-e", ${JSON.stringify(program)}], { stdio: "ignore"${options} })`;
const imports =
  'import { test } from "vitest"; import { spawn } from "node:child_process"; import { once } from "node:events";\n';
const culprit = "setTimeout(function culprit() { throw new Error('oh') }, 20)";

test("the test that started the child fails", async () => {
  const { status, output } = await runVitest(
    `${imports} test("mother", async () => { await once(${child(culprit)}, "exit") }); test("other", () => {});`,
  );
  expect(output).toMatch(/FAIL .*mother\n[^]*Error: oh\n[^]*culprit/);
  expect(output).toMatch(/1 failed.*1 passed/);
  expect(status).toBe(1);
});

test("a child that outlives its test file fails the run", async () => {
  const late = culprit.replace("20", "800");
  const program = `${child(late, ", detached: true")}.unref()`;
  const { status, output } = await runVitest(`${imports} test("mother", () => { ${program} });`, {
    TEARDOWN_MS: "1500",
  });
  expect(output).toMatch(/Error: oh\n[^]*culprit/);
  expect(status).toBe(1);
});

test("an uncaught error in the test process itself fails the run", async () => {
  const { status, output } = await runVitest(
    `${imports} test("mother", () => { setTimeout(() => { throw new Error("oh") }, 0); return new Promise((resolve) => setTimeout(resolve, 100)); });`,
  );
  expect(output).toMatch(/Unhandled Error[^]*oh/);
  expect(status).toBe(1);
});
