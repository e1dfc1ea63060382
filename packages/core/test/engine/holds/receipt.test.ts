import type { HolderStatus } from "@dlock/core";
import { describe, expect, test, vi } from "vitest";
import { isReceipt, Receipt, signReceipt } from "../../../src/engine/holds/receipt.js";
import { faulty, sleep, useVirtualTime } from "../../support.js";

useVirtualTime();

const holder = (owner: string, fencingToken: bigint, more = {}): HolderStatus => ({
  owner,
  mode: "shared",
  fencingToken,
  ...more,
});
const mayDiffer = { tokenMayDiffer: true };
const operator = holder("forceRelease", 99n);

describe("the holder of token 1", () => {
  const hold = { key: "k", owner: "me", fencingToken: 1n };

  /** Resolves with the receipts that it signs, where the key has these holders and operators wait for these receipts. */
  async function signed(holders: readonly HolderStatus[], ...receipts: readonly string[]): Promise<readonly string[]> {
    const revoked: string[] = [];
    const inspect = async (key: string, options: unknown) => {
      expect(options).toEqual({ holdersOnly: true, keepTokens: true });
      return { key, holders: key === "k" ? holders : receipts.includes(key) ? [operator] : [], waiters: [] };
    };
    await signReceipt({ ...faulty({}), inspect, revoke: async (key: string) => void revoked.push(key) } as never, hold);
    return revoked;
  }

  test("signs the receipt for its own token, and then no other", async () => {
    expect(await signed([holder("me", 2n, mayDiffer)], "k#forced:1", "k#forced:2")).toEqual(["k#forced:1"]);
  });

  test("signs for the larger token by which the backend shows it", async () => {
    const holders = [holder("other", 3n, mayDiffer), holder("me", 2n, mayDiffer)];
    expect(await signed(holders, "k#forced:2", "k#forced:3")).toEqual(["k#forced:2"]);
  });

  test.each([
    ["another owner", [holder("other", 2n, mayDiffer)]],
    ["a hold whose token is exact", [holder("me", 2n)]],
    ["one of two holds that it cannot tell apart", [holder("me", 2n, mayDiffer), holder("me", 3n, mayDiffer)]],
  ])("does not sign for %s", async (_, holders) => {
    expect(await signed(holders, "k#forced:2", "k#forced:3")).toEqual([]);
  });

  test("needs no backend that can inspect or revoke", async () => {
    const inspect = async (key: string) => ({ key, holders: [operator], waiters: [] });
    await expect(
      signReceipt({ ...faulty({}), inspect: undefined, revoke: () => expect.unreachable() } as never, hold),
    ).resolves.toBeUndefined();
    await expect(signReceipt({ ...faulty({}), inspect } as never, hold)).resolves.toBeUndefined();
  });
});

describe("the operator", () => {
  async function openReceipt(claim: object): Promise<Receipt> {
    const receipt = new Receipt(1_000);
    await receipt.open(
      faulty({ claim: () => Object.assign(claim, { tryAcquire: async () => 99n }) as never }),
      "k",
      1n,
    );
    return receipt;
  }

  test("learns from a renewal that the receipt is signed, and then stops polling", async () => {
    const claim = { revoked: false, renew: vi.fn(() => sleep(100).then(() => void (claim.revoked = true))) };
    const receipt = await openReceipt(claim);
    await receipt.check();
    expect(receipt.isSigned).toBe(true);
    await receipt.check();
    expect(claim.renew).toHaveBeenCalledOnce();
  });

  test("learns that from a session without renewals too", async () => {
    const receipt = await openReceipt({ revoked: true });
    await receipt.check();
    expect(receipt.isSigned).toBe(true);
  });
});

test.each([
  [true, { key: "k#forced:12", holders: [operator] }],
  [true, { key: "a long key that", keyIsCut: true, holders: [operator] }],
  [false, { key: "k", holders: [operator] }],
  [false, { key: "k#forced:12 and more", holders: [operator] }],
  [false, { key: "a long key that", keyIsCut: true, holders: [] }],
] as const)("it is %s that this is a receipt: %o", (is, status) => {
  expect(isReceipt({ ...status, waiters: [] })).toBe(is);
});
