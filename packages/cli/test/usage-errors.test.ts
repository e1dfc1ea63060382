import { expect, test } from "vitest";
import { dlock } from "./dlock.js";

const hostile = "report\u001b[2J\nforged line";

test.for([
  ["an option", ["inspect", `--${hostile}`]],
  ["a command", [hostile]],
  ["the value of an option", ["release", "k", "--token", hostile]],
] as const)("a usage error escapes the control characters in %s", async ([, args]) => {
  const { status, stderr } = await dlock("memory:", ...args);
  expect(status).toBe(125);
  expect(stderr).toContain(String.raw`report\u001b[2J\nforged line`);
  expect(stderr.split("\n")).toHaveLength(2);
});

test("a suggestion stays on its own line", async () => {
  expect((await dlock("memory:", "lisst")).stderr).toBe("dlock: unknown command 'lisst'\n(Did you mean list?)\n");
});
