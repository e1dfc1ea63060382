import { describe, expect, test } from "vitest";
import { adaptiveReplyTimeoutMs } from "../../src/client/connection/patience.js";

const usual = 4_000;

describe("a server may be silent", () => {
  test("a server may be silent for the usual time, however long the session lasts", () => {
    expect(adaptiveReplyTimeoutMs(usual, { timeoutMs: 30_000, addressCount: 3, slowestStepMs: 5 })).toBe(usual);
    expect(adaptiveReplyTimeoutMs(usual, { timeoutMs: 300_000, addressCount: 1, slowestStepMs: 5 })).toBe(usual);
  });

  test("a server may be silent only for as long as another one can still keep a short session alive", () => {
    expect(adaptiveReplyTimeoutMs(usual, { timeoutMs: 4_000, addressCount: 3, slowestStepMs: 5 })).toBe(1_500);
    expect(adaptiveReplyTimeoutMs(usual, { timeoutMs: 4_000, addressCount: 1, slowestStepMs: 5 })).toBe(2_000);
  });

  test("a server that is known to be slow may be silent for longer, up to two thirds of the session", () => {
    expect(adaptiveReplyTimeoutMs(usual, { timeoutMs: 30_000, addressCount: 3, slowestStepMs: 5_000 })).toBe(15_000);
    expect(adaptiveReplyTimeoutMs(usual, { timeoutMs: 30_000, addressCount: 3, slowestStepMs: 9_000 })).toBe(20_000);
  });
});
