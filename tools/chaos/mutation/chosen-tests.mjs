import { writeFileSync } from "node:fs";
import { join } from "node:path";

/**
 * Writes the configuration of vitest for one part of the mutation run. `tests`: the files, each with a pattern for the titles that count.
 * Without `inOrder`, the files that failed last run first.
 */
export function writeChosenTests(copy, { tests, inOrder }) {
  // Stryker sets the pattern for titles itself, so a hook skips the other tests.
  const setup = `
    import { beforeEach } from "vitest";
    const titles = Object.entries(${JSON.stringify(tests)});
    beforeEach(({ task, skip }) => skip(!titles.some(([file, title]) => task.file.name === file && task.name.match(title))));`;
  writeFileSync(join(copy, "chosen-tests.mjs"), setup);
  const test = {
    include: Object.keys(tests),
    setupFiles: ["chosen-tests.mjs", "packages/testbed/src/vitest-finalizers.ts"],
    isolate: false,
    server: { deps: { external: ["/dist/"] } },
    expect: { poll: { timeout: 20_000 } },
    // A test that waits for ever has to fail before Stryker gives up the whole process.
    testTimeout: 10_000,
    hookTimeout: 10_000,
  };
  const config = `
    const test = ${JSON.stringify(test)};
    const place = ({ moduleId }) => test.include.findIndex((file) => moduleId.endsWith(file));
    class InOrder { sort(files) { return files.toSorted((one, other) => place(one) - place(other)); } }
    export default { test: { ...test, sequence: ${inOrder ? "{ sequencer: InOrder }" : "{}"} } };`;
  writeFileSync(join(copy, "vitest.config.ts"), config);
}
