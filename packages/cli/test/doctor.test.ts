import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { dlock, folder } from "./dlock.js";

test.each(["memory:", "memory:named"])("dlock doctor finds nothing wrong with %s", async (url) => {
  const { status, stdout } = await dlock(url, "doctor");
  expect(stdout).toMatch(/^ok +rights/m);
  expect(stdout).not.toMatch(/^(?:warn|fail)/m);
  expect(status).toBe(0);
});

test("dlock doctor does not color a pipe, even with FORCE_COLOR", async () => {
  vi.stubEnv("FORCE_COLOR", "1");
  onTestFinished(() => void vi.unstubAllEnvs());
  expect((await dlock("memory:", "doctor")).stdout).toMatch(/^ok +rights/m);
});

/** Runs doctor on an adapter whose source can use `memoryProvider`. */
function examineAdapter(source: string) {
  const project = folder();
  const memory = createRequire(import.meta.url).resolve("@dlock/core/memory");
  writeFileSync(
    join(project, "adapter.cjs"),
    `const { memoryProvider } = require(${JSON.stringify(memory)});${source}`,
  );
  const config = join(project, "dlock.config.json");
  writeFileSync(config, JSON.stringify({ url: "other:", adapter: "./adapter.cjs" }));
  return dlock("", "doctor", "--config", config);
}

test("dlock doctor fails a backend that grants twice only when a new connection takes a used key", async () => {
  const { status, stdout } = await examineAdapter(`const firstUsers = new Map();
    exports.createProvider = () => {
      const provider = memoryProvider();
      const claim = (request) => {
        if (!firstUsers.has(request.key)) firstUsers.set(request.key, provider);
        return (firstUsers.get(request.key) === provider ? provider : memoryProvider()).claim(request);
      };
      return { guarantees: provider.guarantees, claim };
    };`);
  expect(stdout).toMatch(/^fail +exclusion +two clients/m);
  expect(status).toBe(1);
});

test("dlock doctor passes an adapter that returns the same provider every time", async () => {
  const { status, stdout } = await examineAdapter(`const inner = memoryProvider();
    let isClosed = false;
    const claim = (request) => {
      if (isClosed) throw new Error("the provider is closed");
      return inner.claim(request);
    };
    const provider = { guarantees: inner.guarantees, claim, close: async () => void (isClosed = true) };
    exports.createProvider = () => provider;`);
  expect(stdout).not.toMatch(/^fail/m);
  expect(status).toBe(0);
});
