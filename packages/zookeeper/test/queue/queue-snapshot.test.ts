import { expect, test } from "vitest";
import { TokenOffset } from "../../src/lock/namespace/token-offset.js";
import { readQueue } from "../../src/lock/queue/queue-snapshot.js";
import type { Session } from "../../src/client/session.js";

test("the offset is read after the children: a holder that raised it may leave the queue between the two", async () => {
  const asked: string[] = [];
  // `Session` has private members, so a mock needs a cast.
  const session = {
    getChildren: async (path: string) => (asked.push(path), { children: ["_c_a-lock-0000000001"] }),
    getData: async (path: string) => (asked.push(path), { data: Buffer.from("7"), stat: { version: 0 } }),
  } as unknown as Session;
  const { nodes, offset } = await readQueue(session, "/lock", new TokenOffset("/%offset", [], undefined).node);
  expect([nodes.length, offset?.value]).toEqual([1, 7n]);
  expect(asked).toEqual(["/lock", "/%offset"]);
});
