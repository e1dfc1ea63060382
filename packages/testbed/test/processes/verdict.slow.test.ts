import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { runVitest } from "../run-vitest.js";

const built = (path: string) => JSON.stringify(join(import.meta.dirname, "../../..", path));

/** `fails("name", [1, 3])` times out when it is called for the first and for the third time, in whatever process. */
const imports = `import { spawnSync } from "node:child_process";
import { appendFileSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { conformance, TimingError } from ${built("conformance/dist/index.js")};
import { memoryProvider, memoryStore } from ${built("core/dist/memory.js")};
import { assertFasterThan, assertNoOverlap } from ${built("testbed/dist/kit.js")};
function count(name) {
  const file = import.meta.dirname + "/" + name;
  appendFileSync(file, "x");
  return readFileSync(file, "latin1").length;
}
function fails(name, times) {
  const time = count(name);
  if (times.includes(time)) throw new TimingError(name + " " + time);
}
`;

test("a test that takes too long and then passes its reruns is reported, but does not fail the run", async () => {
  const { status, output } = await runVitest(`${imports}
    test("passing", () => fails("passing", [2]));
    test("disturbed", () => fails("disturbed", [1]));
    describe("suite", () => {
      beforeAll(() => fails("preparation", [1]));
      test("in it", () => {});
    });`);
  expect(output).toContain("REPEATED, and passed 5 times alone: it.test.mjs > disturbed (disturbed 1)");
  expect(output).toContain("REPEATED, and passed 5 times alone: it.test.mjs > suite (preparation 1)");
  expect(output).toMatch(/\n\d passed, 0 failed; the rest\n$/);
  expect(status).toBe(0);
});

test("a failed or skipped rerun fails the run; an overlap or a test that allows no retry fails it immediately", async () => {
  const { status, output } = await runVitest(`${imports}
    test("seldom", () => fails("seldom", [1, 6]));
    test("strict", { retry: 0 }, () => fails("strict", [1]));
    test("two holders", () => assertNoOverlap(count("two") === 1 ? 2 : 1));
    test("skipped", ({ skip }) => (count("skipped") === 1 ? fails("once", [1]) : skip()));
    test("disturbed", () => fails("disturbed", [1]));`);
  for (const expected of [
    "seldom\n  AssertionError [ERR_ASSERTION]: seldom 6",
    "strict\n  AssertionError [ERR_ASSERTION]: strict 1",
    "two holders\n  AssertionError [ERR_ASSERTION]: 2 hold",
    "skipped\n",
  ]) {
    expect(output).toContain(`\nFAILED it.test.mjs > ${expected}`);
  }
  expect(output).toContain("alone: it.test.mjs > disturbed");
  expect(output).toContain("REPEATED, and failed again: it.test.mjs > seldom (seldom 1)");
  expect(output).toMatch(/\n1 passed, 4 failed; the rest\n$/);
  expect(status).toBe(1);
});

test("a wrong result, an unknown error, a hang, a taken lock and a timeout on virtual time are never rerun", async () => {
  const { status, output } = await runVitest(`${imports}
    test("wrong", () => expect(count("wrong")).not.toBe(1));
    test("unknown", () => { if (count("unknown") === 1) throw new Error("timed out"); });
    test("hanging", { timeout: 200 }, () => (count("hanging") === 1 ? new Promise(() => {}) : undefined));
    test("taken", () => { if (count("taken") === 1) throw Object.assign(new Error("taken"), { code: "LOCK_TIMEOUT" }); });
    test("both", () => { expect.soft(count("both")).not.toBe(1); fails("late", [1]); });
    describe("virtual time", () => {
      beforeEach(() => void vi.useFakeTimers());
      afterEach(() => void vi.useRealTimers());
      test("late", () => fails("virtual", [1]));
    });`);
  expect(output).not.toContain("REPEATED");
  expect(output).toMatch(/\n0 passed, 6 failed; the rest\n$/);
  expect(status).toBe(1);
});

test("a provider that wrongly grants a lock, once in a run, fails the run", async () => {
  const { status, output } = await runVitest(`${imports}
    const store = memoryStore();
    async function open() {
      const provider = memoryProvider({ store });
      function claim(request) {
        const inner = provider.claim(request);
        const tryAcquire = inner.tryAcquire.bind(inner);
        inner.tryAcquire = async (deadline) =>
          (await tryAcquire(deadline)) ?? (count("refusal") === 1 ? 1n : undefined);
        return inner;
      }
      return { provider: { guarantees: provider.guarantees, claim }, close: async () => {} };
    }
    conformance(test, { name: "racy", guarantees: memoryProvider().guarantees, open }, (id) => id === "exclusion/first-use");`);
  expect(output).toMatch(/\nFAILED it.test.mjs > .*\n {2}AssertionError/);
  expect(output).not.toContain("REPEATED");
  expect(status).toBe(1);
});

test("an overlap fails the run even if the failing test ignores it, except during cleanup", async () => {
  const { status, output } = await runVitest(`${imports}
    const overlap = async (holders) => { void sleep(0).then(() => assertNoOverlap(holders)); await sleep(50); };
    test("unread", async () => { if (count("unread") === 1) expect.fail(await overlap(2)); });
    test("closed", () => { if (count("closed") === 1) expect.fail(onTestFinished(() => overlap(3))); });`);
  expect(output).toContain("\nFAILED an error that nobody handled\n  AssertionError [ERR_ASSERTION]: 2 hold");
  expect(output).not.toContain("3 hold");
  expect(status).toBe(1);
});

test("an uncaught error in a child fails the run immediately, even if its test times out", async () => {
  const { status, output } = await runVitest(`${imports}
    const crash = () => void spawnSync(process.execPath, ["-e", "throw new Error('oh')"]);
    test("seldom", () => { if (count("seldom") === 1) crash(); });
    test("disturbed", () => { if (count("disturbed") === 1) { crash(); fails("late", [1]); } });`);
  expect(output).toContain("\nFAILED it.test.mjs > seldom\n");
  expect(output).toContain("\nFAILED it.test.mjs > disturbed\n");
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
  const body = `${imports}
    test("too slow", () => assertFasterThan(150, 100 * Number(process.env.DLOCK_PACE)));`;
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
