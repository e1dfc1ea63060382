import { expect, test } from "vitest";
import { dlock } from "./dlock.js";

const url = "redis://app:hunter2@127.0.0.1:1";

test.each([
  [["list", `--redis-url=${url}`], "unknown option '--redis-url=…'"],
  [["list", "--auth=it's hunter2"], "unknown option '--auth=…'"],
  [["list", `-url=${url}`], "unknown option '-url=…'"],
  [["list", `-u${url}`], "@127.0.0.1:1'"],
  [["list", "-phunter2"], "unknown option '-p…'"],
  [[url, "doctor"], "unknown command 'redis://…@127.0.0.1:1'"],
  [["redis://app:it's hunter2@127.0.0.1:1"], "unknown command 'redis://…@127.0.0.1:1'"],
  [["run", "key", "--ttl", url, "--", "true"], "argument 'redis://…@127.0.0.1:1' is invalid. Write a time"],
  [["list", "--url", "redis-cli -h 127.0.0.1 -a hunter2"], "redis-cli …"],
  [["run", "key", "--ttl", "5x", "--", "true"], "argument '5x' is invalid"],
  [["lst"], "unknown command 'lst'\n(Did you mean list?)"],
])("the error for %j names the mistake, but no password", async (args, expected) => {
  const { status, stdout, stderr } = await dlock("memory:", ...args);
  expect([status, stdout, stderr]).toEqual([125, "", expect.stringContaining(expected)]);
  expect(stderr).not.toContain("hunter2");
});
