import { expect, test } from "vitest";
import { simulate } from "./simulate.js";

// A seed gives the same run every time, so a repeat would tell nothing new.
test("core passes the default seeds, and a seed has the same trace whatever ran before it", { retry: 0 }, async () => {
  const all = await simulate(["--digests"]);
  expect(all).toMatchObject({ code: 0, output: expect.stringMatching(/: 0 failed\n$/) });
  const alone = await simulate(["--digests", "--seed", "7"]);
  const digests = ({ output }: { output: string }) => output.match(/^\w+ 7 [\da-f]{16}$/gm) ?? [];
  expect(digests(alone)).not.toEqual([]);
  expect(digests(alone)).toEqual(digests(all));
});
