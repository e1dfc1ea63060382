import { describe, expect, test } from "vitest";
import { adaptiveReplyTimeoutMs } from "../../src/client/connection/reply-timeout.js";

const usual = 4_000;

describe("the reply timeout", () => {
  test("is the default, however long the session timeout is", () => {
    expect(adaptiveReplyTimeoutMs(usual, { timeoutMs: 30_000, addressCount: 3, slowestStepMs: 5 })).toBe(usual);
    expect(adaptiveReplyTimeoutMs(usual, { timeoutMs: 300_000, addressCount: 1, slowestStepMs: 5 })).toBe(usual);
  });

  test("is shortened so that another server can still keep a short session alive", () => {
    expect(adaptiveReplyTimeoutMs(usual, { timeoutMs: 4_000, addressCount: 3, slowestStepMs: 5 })).toBe(1_500);
    expect(adaptiveReplyTimeoutMs(usual, { timeoutMs: 4_000, addressCount: 1, slowestStepMs: 5 })).toBe(2_000);
  });

  test("is lengthened for slow servers, up to two thirds of the session timeout", () => {
    expect(adaptiveReplyTimeoutMs(usual, { timeoutMs: 30_000, addressCount: 3, slowestStepMs: 5_000 })).toBe(15_000);
    expect(adaptiveReplyTimeoutMs(usual, { timeoutMs: 30_000, addressCount: 3, slowestStepMs: 9_000 })).toBe(20_000);
  });
});
