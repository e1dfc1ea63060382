import { expect, test } from "vitest";
import { FirstReply } from "../../src/client/sockets/first-reply.js";

function refusalAfter(reported: string): string | undefined {
  const first = new FirstReply();
  first.record(Buffer.from(reported));
  return first.refusal?.message;
}

test("the only reply of a server that rejects all clients is its refusal", () => {
  expect(refusalAfter("-ERR max number of clients reached\r\n")).toBe("ERR max number of clients reached");
});

test.each([
  "ERR unknown subcommand 'SETINFO'. Try CLIENT HELP.",
  "ERR Unknown subcommand or wrong number of arguments for 'SETINFO'. Try CLIENT HELP.",
  "ERR unknown command 'HELLO'",
])("an unknown handshake command is not a refusal: %s", (reply) => {
  expect(refusalAfter(`-${reply}\r\n`)).toBeUndefined();
});
