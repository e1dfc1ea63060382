// Which tests have to notice a mutant in which sources of the Redis lock. Each file of tests starts a server for each mutant, so they are few.
import { writeFileSync } from "node:fs";
import { join } from "node:path";

/** `tests`: the files in the order in which they run, each with a pattern for the titles of the tests that count. */
const part = (sources, tests) => ({
  sources: sources.map((name) => `packages/redis/src/lock/${name}.ts`),
  tests: Object.fromEntries(
    Object.entries(tests).map(([name, titles]) => [`packages/redis/test/${name}.test.ts`, titles]),
  ),
});
const all = "";

export const redisParts = [
  part(["acquisition"], {
    "lock/attempts": all,
    "lock/waiters": all,
    "released/rights": all,
    "lock/tokens": all,
  }),
  part(["redis-claim"], {
    "lock/attempts": all,
    "lock/hand-over": all,
    "lock/waiters": "rests|gives up|order none|first release|its own layout|that release",
    "lock/renewals": "set back|longer renewal|costs one",
    "lock/inspection": "by their token",
  }),
  part(["lease", "renewals"], { "lock/renewals": "^(?!who waits)", "lock/notices": "by a renewal" }),
  part(["queue-place"], { "lock/waiters": all, "lock/attempts": "leaves its place" }),
  part(["deployment"], {
    "lock/waiters": all,
    "released/rights": all,
    "lock/notices": all,
    "lock/attempts": "free lock|taken back|for good",
  }),
  part(["lease-provider", "lock-names", "lock-status"], {
    "lock/inspection": all,
    "released/rights": "sees its readers",
  }),
  part(["retry-delay"], { "lock/retry-delay": all }),
  part(["script-error"], {
    "lock/attempts": "another type|three times|no answer",
    "released/rights": "not about the keys",
    "redisson/layout": "a counter that is no number",
    "lock/poison": '^"inf" grants|^a list grants|^alone, never, is|of another type',
  }),
  part(["open-provider", "redis-provider"], {
    "servers/options": "unknown ones|what is no client|is never used|key prefix|prefix as the namespace",
    "laws/laws": "guarantees and offers",
    "redisson/layout": "a hash with one field",
  }),
];

/** Writes the configuration of vitest for one part. Stryker sets the pattern for titles itself, so a hook skips the other tests. */
export function writeChosenTests(copy, common, titles) {
  const setup = `
    import { beforeEach } from "vitest";
    const titles = Object.entries(${JSON.stringify(titles)});
    beforeEach(({ task, skip }) => skip(!titles.some(([file, title]) => task.file.name === file && task.name.match(title))));
    // It is 1 in each process of Stryker. Without it, the id of the process chooses the ports.
    delete process.env.VITEST_POOL_ID;`;
  writeFileSync(join(copy, "chosen-tests.mjs"), setup);
  // A test that waits for ever has to fail before Stryker gives up the whole process.
  const test = { ...common, testTimeout: 10_000, hookTimeout: 10_000, setupFiles: ["chosen-tests.mjs"] };
  const config = `
    const test = ${JSON.stringify(test)};
    const place = ({ moduleId }) => test.include.findIndex((file) => moduleId.endsWith(file));
    class InOrder { sort(files) { return files.toSorted((one, other) => place(one) - place(other)); } }
    export default { test: { ...test, sequence: { sequencer: InOrder } } };`;
  writeFileSync(join(copy, "vitest.config.ts"), config);
}
