// Runs the quick tests of core and the adapters on their sources, so that an edit needs no build. Child processes still
// get the build.
import { defineConfig } from "vitest/config";

const packages = `${import.meta.dirname}/packages`;
const names = ["core", "redis", "sql", "mongodb", "zookeeper"];

export default defineConfig({
  resolve: {
    alias: names.flatMap((name) => [
      { find: new RegExp(`^@dlock/${name}$`), replacement: `${packages}/${name}/src/index.ts` },
      { find: new RegExp(`^@dlock/${name}/([\\w-]+)$`), replacement: `${packages}/${name}/src/$1.ts` },
    ]),
  },
  test: {
    include: names.map((name) => `packages/${name}/test/**/*.test.ts`),
    // A conformance suite takes minutes, and every edit of its adapter would start it again.
    exclude: ["**/*.slow.test.ts", "**/*conformance.test.ts", "**/test/conformance/**"],
    execArgv: ["--expose-gc", "--disable-warning=DlockWarning"],
    setupFiles: ["packages/testbed/src/vitest-finalizers.ts"],
    expect: { poll: { timeout: 20_000 } },
    testTimeout: 60_000,
    // A hook may have to start a server.
    hookTimeout: 60_000,
  },
});
