import { expect, test } from "vitest";
import { simulate } from "./simulate.js";

// A seed gives the same run every time, so a repeat would tell nothing new.
test("core passes one seed of every scenario", { retry: 0 }, async () => {
  expect(await simulate(["--seed", "7"])).toMatchObject({ code: 0, output: expect.stringMatching(/: 0 failed\n$/) });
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
