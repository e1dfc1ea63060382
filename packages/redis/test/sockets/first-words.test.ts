import { expect, test } from "vitest";
import { FirstReply } from "../../src/client/sockets/first-words.js";

function refusalAfter(said: string): string | undefined {
  const first = new FirstReply();
  first.record(Buffer.from(said));
  return first.refusal?.message;
}

test("the only reply of a server that lets nobody in is its refusal", () => {
  expect(refusalAfter("-ERR max number of clients reached\r\n")).toBe("ERR max number of clients reached");
});

test.each([
  "ERR unknown subcommand 'SETINFO'. Try CLIENT HELP.",
  "ERR Unknown subcommand or wrong number of arguments for 'SETINFO'. Try CLIENT HELP.",
  "ERR unknown command 'HELLO'",
])("a server that does not know a command of the handshake has refused nobody: %s", (reply) => {
  expect(refusalAfter(`-${reply}\r\n`)).toBeUndefined();
});
