import { setImmediate } from "node:timers/promises";
import { openMongoDB } from "@dlock/testbed";
import { afterAll, expect, test, vi } from "vitest";
// A server cannot be made to break a socket at the moment of a write, so a promise stands in for such a command.
import { OwnClient } from "../src/client/own-client.js";

const mongodb = await openMongoDB();
afterAll(() => mongodb.stop());

test("a request that the driver never settles fails when the client is destroyed", async () => {
  const client = new OwnClient(mongodb.url, undefined);
  const request = vi.fn(() => new Promise<never>(() => {}));
  const outcome = client.use(request).catch((error: unknown) => error);
  await expect.poll(() => request.mock.calls.length, { timeout: 20_000 }).toBe(1);

  await client.close();
  client.destroy();
  expect(await Promise.race([outcome, setImmediate("pending")])).toMatchObject({
    code: "LOCK_BACKEND",
    noEffect: false,
  });
});
