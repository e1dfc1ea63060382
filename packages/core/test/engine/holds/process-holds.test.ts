import { createLocks, type HolderStatus } from "@dlock/core";
import { expect, test } from "vitest";
import { addHoldsOfProcess, holdsOfProcess, isOfProcess } from "../../../src/engine/holds/process-holds.js";
import { sleep, useVirtualTime } from "../../support.js";

useVirtualTime();

const key = "a key that no other test holds";
const shown = (owner: string, fencingToken: bigint): HolderStatus => ({ owner, mode: "shared", fencingToken });
const holdsAmong = (...holders: readonly HolderStatus[]) => holdsOfProcess({ key, holders, waiters: [] });

test("a holder may be of this process if the key or the token is that of a hold", async () => {
  await using locks = await createLocks("memory:");
  const { fencingToken } = await locks.acquire(key);
  expect(isOfProcess(key, shown("me", -1n))).toBe(true);
  expect(isOfProcess("another name", shown("me", fencingToken))).toBe(true);
  expect(isOfProcess("another name", shown("me", -1n))).toBe(false);
});

test("a holder is of this process if its owner and its token are those of a hold", async () => {
  await using locks = await createLocks("memory:");
  const { fencingToken } = await locks.acquire(key, { owner: "me" });
  const others = [shown("me", -1n), shown("other", fencingToken)];
  expect(holdsAmong(...others)).toHaveLength(0);
  expect(holdsAmong(...others, shown("me", fencingToken))).toHaveLength(1);
});

test("unused locks have no holds", async () => {
  const add = () => addHoldsOfProcess({ of: () => expect.unreachable(), all: () => expect.unreachable() });
  add();
  // A weak reference keeps its target until the present job is over.
  await sleep(0);
  globalThis.gc!();
  expect(isOfProcess(key, shown("me", -1n))).toBe(false);
  expect(holdsAmong(shown("me", -1n))).toEqual([]);
});
