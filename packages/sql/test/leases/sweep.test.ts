import { expect, test, vi } from "vitest";
import { Sweep } from "../../src/lock/leases/sweep.js";
import { skipMinute } from "../helpers/store.js";

function tableWith(oldCount: number) {
  const old = new Set(Array.from({ length: oldCount }, (_, index) => String(index)));
  const scan = vi.fn((limit: number) => [...old].slice(0, limit));
  const deleteBatch = vi.fn(
    async (keys: readonly string[] = scan(128)) => keys.filter((key) => old.delete(key)).length,
  );
  const findOld = async () => ({ rows: scan(32_768).map((key) => ({ key })), affected: 0 });
  return { old, scan, deleteBatch, sweep: new Sweep(1, { deleteBatch, findOld }) };
}

test.each([
  [100, 1],
  [5_000, 2],
  [40_000, 3],
])("a sweep deletes %i rows with %i scans, and then rests for a minute", async (rows, scans) => {
  const { old, scan, sweep } = tableWith(rows);
  await sweep.run();
  await sweep.run();
  expect([old.size, scan.mock.calls.length]).toEqual([0, scans]);
  skipMinute();
  await sweep.run();
  expect(scan).toHaveBeenCalledTimes(scans + 1);
});

test("a sweep does not rest after a failure", async () => {
  const { old, deleteBatch, sweep } = tableWith(10);
  deleteBatch.mockRejectedValueOnce(new Error("busy"));
  await sweep.run();
  expect(old.size).toBe(10);
  await sweep.run();
  expect(old.size).toBe(0);
});
