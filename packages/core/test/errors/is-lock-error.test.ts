import { isLockError, LockClosedError, LockTimeoutError } from "@dlock/core";
import { expect, test } from "vitest";

test("isLockError narrows an error by its code, and also works as the callback of filter", () => {
  const errors: unknown[] = [
    new LockTimeoutError("k", 1, undefined, "web:1"),
    new LockClosedError(),
    new Error(),
    null,
  ];
  expect(errors.flatMap((error) => (isLockError(error, "LOCK_TIMEOUT") ? [error.holder] : []))).toEqual(["web:1"]);
  expect(errors.filter(isLockError).map(({ code }) => code)).toEqual(["LOCK_TIMEOUT", "LOCK_CLOSED"]);
});
