import { describe, expect, test } from "vitest";
import { toLockError } from "../../src/client/lock-error.js";
import { replyError } from "../../src/client/protocol/zookeeper-error.js";

describe("an error reply", () => {
  test.each([
    [-127, "THROTTLED", { retryable: true, noEffect: true }],
    [-125, "QUOTA_EXCEEDED", { retryable: true, noEffect: true }],
    [-119, "NOT_READ_ONLY", { retryable: true, noEffect: true }],
    [-118, "SESSION_MOVED", { retryable: true, noEffect: true }],
    [-114, "INVALID_ACL", { retryable: false, noEffect: true }],
    // The server may have made the change before it failed.
    [-122, "REQUEST_TIMEOUT", { retryable: true, noEffect: false }],
    [-5, "MARSHALLING_ERROR", { retryable: true, noEffect: false }],
    [-1, "SYSTEM_ERROR", { retryable: true, noEffect: false }],
  ])("%d is reported by its name: %s", (code, name, expected) => {
    const error = toLockError(replyError(code, "create /a"), "key");
    expect(error).toMatchObject({ code: "LOCK_BACKEND", key: "key", ...expected });
    expect(error.message).toContain(`${name}: create /a`);
  });
});
