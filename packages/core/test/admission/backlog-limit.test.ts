import { expect, test } from "vitest";
// Half a million real calls would take too much time and memory.
import { Admission } from "../../src/admission/admission.js";
import { checkDefaults, checkLockRequest } from "../../src/api/lock-request.js";

test("a call beyond a backlog of 500,000 is refused", () => {
  const admission = new Admission();
  const request = checkLockRequest("key", {}, checkDefaults({}), false);
  const sender = { deadline: Infinity, send() {}, fail() {} };
  for (let count = 0; count < 500_000; count++) {
    admission.checkRoom(request);
    admission.enqueue(request, "new", sender);
  }
  expect(() => admission.checkRoom(request)).toThrow(
    expect.objectContaining({ code: "LOCK_BACKEND", retryable: true, noEffect: true }),
  );
});
