// Runs core's quick tests on its sources, so that an edit needs no build.
import { defineConfig } from "vitest/config";

const sources = `${import.meta.dirname}/packages/core/src`;

export default defineConfig({
  resolve: {
    alias: [
      { find: /^@dlock\/core$/, replacement: `${sources}/index.ts` },
      { find: /^@dlock\/core\/(\w+)$/, replacement: `${sources}/$1.ts` },
    ],
  },
  test: {
    include: ["packages/core/test/**/*.test.ts"],
    exclude: ["**/*.slow.test.ts"],
    execArgv: ["--expose-gc", "--disable-warning=DlockWarning"],
    setupFiles: ["packages/testbed/src/vitest-finalizers.ts"],
    expect: { poll: { timeout: 20_000 } },
    testTimeout: 60_000,
  },
});
