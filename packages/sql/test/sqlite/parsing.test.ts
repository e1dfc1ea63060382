import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { createLocks } from "@dlock/core";
import { expect, onTestFinished, test, vi } from "vitest";
import { directory } from "../helpers/store.js";

test("with node:sqlite, a free lock parses no statement again", async () => {
  const parsers = [vi.spyOn(DatabaseSync.prototype, "exec"), vi.spyOn(DatabaseSync.prototype, "prepare")];
  onTestFinished(() => parsers.forEach((parser) => parser.mockRestore()));
  const parsed = () => parsers.flatMap(({ mock }) => mock.calls.map(([sql]) => sql));
  await using locks = await createLocks(`sqlite:${join(directory(), "locks.db")}?driver=node:sqlite`);
  await locks.withLock("first", () => {});
  expect(parsed()).toContain("COMMIT");
  for (const parser of parsers) parser.mockClear();
  for (let order = 0; order < 10; order++) await locks.withLock(`order:${order}`, () => {});
  // The sweep runs in the background, and prepares its statements once.
  expect(parsed().length).toBeLessThan(5);
});
