import assert from "node:assert/strict";
import type { FencingToken, LockErrorCode } from "@dlock/core";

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

/** Asserts that the token is a bigint and greater than the previous token. */
export function assertTokenIncreased(token: FencingToken, last: FencingToken): void {
  assert.equal(typeof token, "bigint");
  assert.ok(token > last, `token ${token} is not greater than the previous token ${last}`);
}

/** Runs `work`, and prefixes the message of any failure with `name`, to show which of many inputs failed. */
export async function nameInFailure(name: string, work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    const shown = name.length > 100 ? `${name.slice(0, 50)} … ${name.slice(-20)}` : name;
    throw new assert.AssertionError({ message: `${JSON.stringify(shown)}: ${reason}` });
  }
}
