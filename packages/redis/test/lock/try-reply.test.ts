import { expect, test } from "vitest";
import { toLockError } from "../../src/client/errors/lock-error.js";
import { decodeTry } from "../../src/lock/scripts/try-reply.js";

// An unsolicited reply shifts all later ones, so an attempt can receive that of another script.
test.each([
  { name: "the status of a held lock", reply: ["holder|1800000000000000", 29_647, ["waiter~"], [], []] },
  { name: "the status of a free lock", reply: ["", -2, [], [], []] },
  { name: "an empty list", reply: [] },
])("$name leaves the outcome of an attempt unknown", async ({ reply }) => {
  const decoding = Promise.resolve(reply).then((raw) => decodeTry(raw, {}));

  expect(await decoding.catch(toLockError)).toMatchObject({ code: "LOCK_BACKEND", retryable: true, noEffect: false });
});
