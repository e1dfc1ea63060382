import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, test } from "vitest";
import { dlock, folder } from "./dlock.js";

test.each(["memory:", "memory:named"])("dlock doctor finds nothing wrong with %s", async (url) => {
  const { status, stdout } = await dlock(url, "doctor");
  expect(stdout).toMatch(/^ok +rights/m);
  expect(stdout).not.toMatch(/^(?:warn|fail)/m);
  expect(status).toBe(0);
});

test("dlock doctor fails a backend that grants twice only when a new connection takes a used key", async () => {
  const project = folder();
  const memory = createRequire(import.meta.url).resolve("@dlock/core/memory");
  const adapter = `const { memoryProvider } = require(${JSON.stringify(memory)});
    const firstUsers = new Map();
    exports.createProvider = () => {
      const provider = memoryProvider();
      const claim = (request) => {
        if (!firstUsers.has(request.key)) firstUsers.set(request.key, provider);
        return (firstUsers.get(request.key) === provider ? provider : memoryProvider()).claim(request);
      };
      return { guarantees: provider.guarantees, claim };
    };`;
  writeFileSync(join(project, "adapter.cjs"), adapter);
  const config = join(project, "dlock.config.json");
  writeFileSync(config, JSON.stringify({ url: "faulty:", adapter: "./adapter.cjs" }));
  const { status, stdout } = await dlock("", "doctor", "--config", config);
  expect(stdout).toMatch(/^fail +exclusion +two clients/m);
  expect(status).toBe(1);
});
