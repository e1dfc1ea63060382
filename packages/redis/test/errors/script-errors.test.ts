import { expect, test } from "vitest";
import { failedMidScript } from "../../src/client/errors/error-reply.js";

const reply = (message: string): Error => Object.assign(new Error(message), { name: "ReplyError" });
const refusal = "ERR ACL failure in script: User app has no permissions to run the 'hset' command";

// One machine has only one server. `test:versions` runs lock/poison.slow.test.ts on the real ones.
test.each([
  ["Redis 7", `${refusal} script: ${"0".repeat(40)}, on @user_script:1.`],
  ["Valkey 9.1", `${refusal} script: on @user_script:1.`],
])("the error of a script that failed midway is recognized on %s", (_, message) => {
  expect(failedMidScript(reply(message))).toBe(true);
});

test("the refusal to start a script is not a failure midway", () => {
  expect(failedMidScript(reply("NOPERM User app has no permissions to run the 'evalsha' command"))).toBe(false);
});
