import { expect, test } from "vitest";
import { toLockError } from "../../src/client/errors/lock-error.js";
import { decodeTry } from "../../src/lock/scripts/try-reply.js";

test("the reply to another script leaves the outcome of an attempt unknown", async () => {
  // An unsolicited reply shifts all later ones, so an attempt can receive the status of the lock.
  const status = ["holder|1800000000000000", 29_647, ["waiter~"], [], []];

  const decoding = Promise.resolve(status).then((raw) => decodeTry(raw, {}));

  expect(await decoding.catch(toLockError)).toMatchObject({ code: "LOCK_BACKEND", retryable: true, noEffect: false });
});
