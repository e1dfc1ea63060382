import { join } from "node:path";
import { expect, test } from "vitest";
import { runVitest } from "../run-vitest.js";

const imports = `import { existsSync, writeFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { setTimeout as sleep } from "node:timers/promises";
import { TimingError } from ${JSON.stringify(join(import.meta.dirname, "../../../conformance/dist/index.js"))};
const reject = async (ms) => { await sleep(ms); throw new TimingError("oh after " + ms); };
`;

test("rejections that a failed test leaves behind do not fail the run", async () => {
  const { status, output } = await runVitest(`${imports}
    test("disturbed", async () => {
      if (existsSync(import.meta.dirname + "/ran")) return;
      writeFileSync(import.meta.dirname + "/ran", "");
      const waiting = [reject(100), new Promise((_, close) => onTestFinished(() => close(new Error("closed"))))];
      await reject(50);
      await Promise.allSettled(waiting);
    });
    test("next", () => sleep(200));`);
  expect(output).toContain("2 passed, 0 failed");
  expect(status).toBe(0);
});

test("an unhandled rejection fails the run if its test passes", async () => {
  const { status, output } = await runVitest(`${imports}
    test.concurrent("culprit", async () => { void reject(10); void reject(400); await sleep(50); });
    test.concurrent("failed", { retry: 0 }, async () => { void reject(20); await sleep(50); expect(1).toBe(2); });
    test("next", () => sleep(500));`);
  expect(output).toMatch(/1 failed.*2 passed/);
  expect(output).toContain("oh after 10\n");
  expect(output).toContain("oh after 400\n");
  expect(output).not.toContain("oh after 20\n");
  expect(output).toContain("2 passed, 3 failed");
  expect(status).toBe(1);
});
