import assert from "node:assert/strict";
import type { LockErrorCode } from "@dlock/core";

/**
 * Returns a validator for `assert.rejects` that checks the error's code. It avoids `instanceof`, because an adapter may
 * use its own copy of core.
 */
export function hasCode(code: LockErrorCode): (error: unknown) => boolean {
  return (error) => {
    assert.ok(error instanceof Error && "code" in error, `expected ${code}, got ${String(error)}`);
    assert.equal(error.code, code, error.message);
    return true;
  };
}
