import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { runVitest } from "../run-vitest.js";

/** `fails("name", [1, 3])` throws when it is called for the first and for the third time, in whatever process. */
const imports = `import { spawnSync } from "node:child_process";
import { appendFileSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { assertNoOverlap } from ${JSON.stringify(join(import.meta.dirname, "../../dist/kit.js"))};
function count(name) {
  const file = import.meta.dirname + "/" + name;
  appendFileSync(file, "x");
  return readFileSync(file, "latin1").length;
}
function fails(name, times) {
  const time = count(name);
  if (times.includes(time)) throw new Error(name + " " + time);
}
`;

test("a test that fails and then passes its reruns is reported, but does not fail the run", async () => {
  const { status, output } = await runVitest(`${imports}
    test("passing", () => fails("passing", [2]));
    test("disturbed", () => fails("disturbed", [1]));
    describe("suite", () => {
      beforeAll(() => fails("preparation", [1]));
      test("in it", () => {});
    });`);
  expect(output).toContain("failed once, and passed 5 times alone: it.test.mjs > disturbed (disturbed 1)");
  expect(output).toContain("failed once, and passed 5 times alone: it.test.mjs > suite (preparation 1)");
  expect(output).toMatch(/\n\d passed, 0 failed; the rest\n$/);
  expect(status).toBe(0);
});

test("a failed or skipped rerun fails the run; an overlap or a test that allows no retry fails it immediately", async () => {
  const { status, output } = await runVitest(`${imports}
    test("seldom", () => fails("seldom", [1, 6]));
    test("strict", { retry: 0 }, () => fails("strict", [1]));
    test("two holders", () => assertNoOverlap(count("two") === 1 ? 2 : 1));
    test("skipped", ({ skip }) => (count("skipped") === 1 ? expect.fail("once") : skip()));
    test("disturbed", () => fails("disturbed", [1]));`);
  for (const expected of [
    "seldom\n  Error: seldom 1",
    "strict\n  Error: strict 1",
    "two holders\n  Overlap: 2 hold",
    "skipped\n",
  ]) {
    expect(output).toContain(`\nFAILED it.test.mjs > ${expected}`);
  }
  expect(output).toContain("alone: it.test.mjs > disturbed");
  expect(output).toMatch(/\n1 passed, 4 failed; the rest\n$/);
  expect(status).toBe(1);
});

test("an overlap fails the run even if the failing test ignores it, except during cleanup", async () => {
  const { status, output } = await runVitest(`${imports}
    const overlap = async (holders) => { void sleep(0).then(() => assertNoOverlap(holders)); await sleep(50); };
    test("unread", async () => { if (count("unread") === 1) expect.fail(await overlap(2)); });
    test("closed", () => { if (count("closed") === 1) expect.fail(onTestFinished(() => overlap(3))); });`);
  expect(output).toContain("\nFAILED an error that nobody handled\n  Overlap: 2 hold");
  expect(output).not.toContain("3 hold");
  expect(status).toBe(1);
});

test("an uncaught error in a child fails the run immediately, unless its test fails too", async () => {
  const { status, output } = await runVitest(`${imports}
    const crash = () => void spawnSync(process.execPath, ["-e", "throw new Error('oh')"]);
    test("seldom", () => { if (count("seldom") === 1) crash(); });
    test("disturbed", () => { if (count("disturbed") === 1) expect.fail(crash()); });`);
  expect(output).toContain("\nFAILED it.test.mjs > seldom\n");
  expect(output).toContain("alone: it.test.mjs > disturbed");
  expect(status).toBe(1);
});

test("a run that ended before its last test fails", async () => {
  const body = `${imports}
    test("disturbed", () => fails("disturbed", [1]));
    test("broken", () => expect.fail());`;
  const { status, output } = await runVitest(body, {}, "--bail=1");
  expect(output).toContain("\nFAILED it.test.mjs > disturbed\n");
  expect(status).toBe(1);
});

test("a file that could not be loaded runs again with all its tests", async () => {
  const { status, output } = await runVitest(`${imports}
    fails("loading", [1]);
    test("passing", () => {});
    test("broken", () => fails("broken", [1]));`);
  expect(output).toContain("\nFAILED it.test.mjs > broken\n");
  expect(status).toBe(1);
});

/** Runs a test that needs twice the time of a quiet machine, with a stall monitor that has noted these lines. */
function runTooSlow(stalls: string) {
  const folder = mkdtempSync(join(tmpdir(), "dlock-stalls-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "stalls"), stalls);
  writeFileSync(join(folder, "last"), "Infinity");
  const body = `import { expect, test } from "vitest";
    test("too slow", () => expect(Number(process.env.DLOCK_PACE)).toBeGreaterThan(1));`;
  return runVitest(body, { DLOCK_STALL_MONITOR: folder });
}

test("on an idle machine a rerun gets no extra time, so a test that is always too slow fails", async () => {
  const { status, output } = await runTooSlow("");
  expect(output).toContain("\nFAILED it.test.mjs > too slow");
  expect(status).toBe(1);
});

test("while other programs keep the machine busy, a rerun gets more time", async () => {
  // One stall that began with the clock and has no end in sight.
  const { status, output } = await runTooSlow("1e15 0 1e15\n");
  expect(output).toContain("this repeat gets 3 times the time");
  expect(status).toBe(0);
});
