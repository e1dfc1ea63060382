import { join } from "node:path";
import { StatementSync } from "node:sqlite";
import { createLocks } from "@dlock/core";
import { expect, onTestFinished, test, vi } from "vitest";
import { claim, directory, foreign, open, tryAcquire } from "../helpers/store.js";

const keys = ["1", "1.0", "null", "[1]", "ü", 'a"b', "c", "d"];

test("concurrent calls share their commits", async () => {
  await using locks = await createLocks(`sqlite:${join(directory(), "locks.db")}?driver=node:sqlite`);
  await locks.withLock("first", () => {});
  const run = vi.spyOn(StatementSync.prototype, "run");
  onTestFinished(() => run.mockRestore());
  await Promise.all(Array.from({ length: 64 }, (_, index) => locks.withLock(`key:${index}`, () => {})));
  const commits = (run.mock.contexts as StatementSync[]).filter(({ sourceSQL }) => sourceSQL === "COMMIT").length;
  expect(commits).toBeGreaterThan(0);
  expect(commits).toBeLessThan(32);
});

test("a batch grants each free key once, refuses a taken one, and reports a damaged row", async () => {
  const file = join(directory(), "locks.db");
  const provider = open(file);
  await tryAcquire(claim(provider, "taken"));
  foreign(file).exec(`INSERT INTO dlock_leases VALUES ('damaged', 'x', '', 1, ${2n ** 62n})`);
  const outcomes = await Promise.allSettled(
    [...keys, "c", "taken", "damaged"].map((key) => tryAcquire(claim(provider, key))),
  );
  const granted = keys.map(() => ({ value: expect.any(BigInt) }));
  const refused = { status: "fulfilled", value: undefined };
  expect(outcomes).toMatchObject([...granted, refused, refused, { status: "rejected" }]);
  for (const key of keys) expect((await provider.inspect(key)).holders, key).toHaveLength(1);
});

test("a release in a batch reports its own lost lock, and frees the others", async () => {
  const provider = open(join(directory(), "locks.db"));
  await using locks = await createLocks(provider);
  await using rival = await createLocks(provider);
  const held = await Promise.all(keys.map((key) => locks.acquire(key)));
  await provider.forceRelease("ü");
  await using _next = await rival.acquire("ü");
  expect(await Promise.all(held.map((lock) => lock.release()))).toEqual(keys.map((key) => key !== "ü"));
  for (const key of keys) expect((await provider.inspect(key)).holders, key).toHaveLength(key === "ü" ? 1 : 0);
});
