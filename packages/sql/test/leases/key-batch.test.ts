import { monotonicNow } from "@dlock/core/adapter";
import { expect, test } from "vitest";
import type { CallLimits } from "../../src/families/contract/database.js";
import { KeyBatch } from "../../src/lock/leases/key-batch.js";

/** A batch whose requests get their replies when the test sends them. */
function createBatch() {
  const open: { readonly items: readonly string[]; answer(): void; fail(error: Error): void }[] = [];
  const asked: (readonly string[])[] = [];
  const batch = new KeyBatch<string, string>((items) => {
    asked.push(items);
    return new Promise((resolve, reject) => {
      open.push({ items, answer: () => resolve(items.map((item) => `${item}!`)), fail: reject });
    });
  });
  return { batch, open, asked };
}
const limitsWithin = (ms = 10_000): CallLimits => ({ deadline: monotonicNow() + ms });

test("the first item is sent immediately, and items that arrive meanwhile are batched by key", async () => {
  const { batch, open, asked } = createBatch();
  const answers = ["a", "b", "c"].map((item) => batch.add("key", item, limitsWithin()));
  const other = batch.add("other", "d", limitsWithin());
  expect(asked).toEqual([["a"], ["d"]]);
  for (const question of open) question.answer();
  expect(await answers[0]).toBe("a!");
  expect(await other).toBe("d!");
  await expect.poll(() => asked.at(-1)).toEqual(["b", "c"]);
  open.at(-1)?.answer();
  expect(await Promise.all(answers)).toEqual(["a!", "b!", "c!"]);
});

test("a missing reply does not block later batches", async () => {
  const { batch, open, asked } = createBatch();
  void batch.add("key", "a", limitsWithin());
  const next = batch.add("key", "b", limitsWithin());
  await expect.poll(() => asked).toEqual([["a"], ["b"]]);
  open[1]?.answer();
  expect(await next).toBe("b!");
});

test("an error fails only its own batch, and calls with very different deadlines are not batched", async () => {
  const { batch, open, asked } = createBatch();
  const first = batch.add("key", "a", limitsWithin());
  const [short, long] = [batch.add("key", "short", limitsWithin(2_000)), batch.add("key", "long", limitsWithin())];
  open[0]?.fail(new Error("no"));
  await expect(first).rejects.toThrow("no");
  await expect.poll(() => asked.length).toBe(2);
  open[1]?.answer();
  await expect.poll(() => asked).toEqual([["a"], ["short"], ["long"]]);
  open[2]?.answer();
  expect([await short, await long]).toEqual(["short!", "long!"]);
});
