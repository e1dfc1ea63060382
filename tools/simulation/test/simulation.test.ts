import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const main = fileURLToPath(new URL("../dist/main.js", import.meta.url));

/** The simulator replaces the clocks of its process, so it cannot share one with other tests. */
function simulate(
  args: readonly string[],
  nodeArgs: readonly string[] = [],
): Promise<{ code: unknown; output: string }> {
  return new Promise((resolve) => {
    execFile(process.execPath, [...nodeArgs, main, ...args], (error, stdout, stderr) =>
      resolve({ code: error === null ? 0 : error.code, output: stdout + stderr }),
    );
  });
}

// A seed gives the same run every time, so a repeat would tell nothing new.
test("core passes the default seeds, and a seed has the same trace whatever ran before it", { retry: 0 }, async () => {
  const all = await simulate(["--digests"]);
  expect(all).toMatchObject({ code: 0, output: expect.stringMatching(/: 0 failed\n$/) });
  const alone = await simulate(["--digests", "--seed", "7"]);
  const digests = ({ output }: { output: string }) => output.match(/^\w+ 7 [\da-f]{16}$/gm) ?? [];
  expect(digests(alone)).not.toEqual([]);
  expect(digests(alone)).toEqual(digests(all));
});

test("a violation prints its seed and a short trace, and the seed repeats it", { retry: 0 }, async () => {
  // No signal ever aborts in this process, so the first holder that loses its lock is not told.
  const withoutAborts = ["--import", "data:text/javascript,AbortController.prototype.abort=()=>{}"];
  const failed = await simulate(["--scenario", "extensions"], withoutAborts);
  const [, seed = ""] = /^FAILED extensions, seed (\d+): certainty: /.exec(failed.output) ?? [];
  expect(failed).toMatchObject({ code: 1, output: expect.stringContaining(`--scenario extensions --seed ${seed} `) });
  const report = ({ output }: { output: string }) => output.trimEnd().split("\n").slice(0, -1);
  expect(report(failed).at(-1)).toContain("VIOLATION");
  expect(report(failed).length).toBeLessThan(50);
  const repeated = await simulate(["--scenario", "extensions", "--seed", seed], withoutAborts);
  expect(report(repeated)).toEqual(report(failed));
});

test.each(["--seeds=0", "--seed=x", "--minutes=soon", "--scenario=none", "--sede=1"])("%s is refused", async (arg) => {
  expect(await simulate([arg])).toMatchObject({ code: 2, output: expect.stringContaining("Usage:") });
});
