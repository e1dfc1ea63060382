import { createRequire } from "node:module";
import * as own from "@dlock/core";
import { expect, test } from "vitest";

// What a bundle or tsx gives a process beside this one.
const other = createRequire(import.meta.url)("../../dist/cjs/index.js") as typeof own;

test("an error passes instanceof only for the same class in another instance of the package", () => {
  expect(other.LockTimeoutError).not.toBe(own.LockTimeoutError);
  const error = new other.LockTimeoutError("key", 100);
  expect(error).toBeInstanceOf(own.LockTimeoutError);
  expect(error).toBeInstanceOf(own.LockError);
  expect(error).not.toBeInstanceOf(own.LockBackendError);
  // As an adapter and an application do it.
  class OutOfStock extends other.LockTimeoutError {
    override readonly name = "OutOfStock";
  }
  expect(new OutOfStock("key", 100)).toBeInstanceOf(own.LockTimeoutError);
  expect(new Error("key")).not.toBeInstanceOf(own.LockError);
});

test("a class that an application derives has its own instances only", () => {
  class OutOfStock extends own.LockBackendError {}
  const error = new OutOfStock("none is left");
  expect(error).toBeInstanceOf(OutOfStock);
  expect(error).toBeInstanceOf(own.LockBackendError);
  expect(new own.LockBackendError("the backend failed")).not.toBeInstanceOf(OutOfStock);
});
