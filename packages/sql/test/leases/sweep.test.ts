import { expect, test, vi } from "vitest";
import { Sweep } from "../../src/lock/leases/sweep.js";
import { skipMinute } from "../helpers/store.js";

function tableWith(oldCount: number) {
  const old = new Set(Array.from({ length: oldCount }, (_, index) => String(index)));
  const scan = vi.fn((limit: number) => [...old].slice(0, limit));
  const deleteBatch = vi.fn(
    async (keys: readonly string[] = scan(128)) => keys.filter((key) => old.delete(key)).length,
  );
  const findOld = async (maxRows: number) => ({ rows: scan(maxRows).map((key) => ({ key })), affected: 0 });
  return { old, scan, deleteBatch, findOld, sweep: new Sweep(1, { deleteBatch, findOld }) };
}

test.each([
  [100, 1],
  [2_000, 2],
  [30_000, 3],
  [40_000, 4],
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

test("sweeps that start together share the work, and do not rest while old rows are left", async () => {
  const { old, deleteBatch, findOld } = tableWith(40_000);
  await Promise.all([1, 2, 3].map(() => new Sweep(1, { deleteBatch, findOld }).run()));
  expect(old.size).toBe(0);
  const earlyBatches = deleteBatch.mock.settledResults.slice(60, 120);
  expect(earlyBatches.filter(({ value }) => value === 128).length).toBeGreaterThan(30);
});

test("a sweep ends if all listed rows are locked", async () => {
  const { scan, deleteBatch, sweep } = tableWith(5_000);
  deleteBatch.mockResolvedValue(0).mockResolvedValueOnce(128);
  await sweep.run();
  expect(scan.mock.calls).toEqual([[2_048]]);
});
