import assert from "node:assert/strict";
import type { FencingToken } from "@dlock/core";

/** Asserts that the token is a bigint and greater than the previous token. */
export function assertTokenIncreased(token: FencingToken, last: FencingToken): void {
  assert.equal(typeof token, "bigint");
  assert.ok(token > last, `token ${token} is not greater than the previous token ${last}`);
}
