import { defineConfig } from "vitest/config";

// These tests need Python, Go and Java, so no project of the root includes them. They run from the root:
// `pnpm --filter interop test:interop`.
process.env["DLOCK_TEST_BACKENDS"] ||= "redis,zookeeper";

export default defineConfig({
  test: {
    include: ["tools/interop/test/*.test.ts"],
    globalSetup: ["packages/testbed/dist/vitest.js", `${import.meta.dirname}/src/build-contenders.ts`],
    setupFiles: ["packages/testbed/dist/vitest-uncaught.js"],
    pool: "forks",
    // The pairs measure their shares, which other tests would disturb.
    fileParallelism: false,
    testTimeout: 300_000,
    hookTimeout: 120_000,
  },
});
