import type { Figures } from "../report/figures.js";
import type { OpenLocker } from "../subjects/locker.js";

/** Imports a subject and acquires one lock with it. Call this in a new process. */
export async function runFirstLock(load: () => Promise<OpenLocker>, url: string, key: string): Promise<Figures> {
  const start = performance.now();
  const open = await load();
  const imported = performance.now();
  const locker = await open(url);
  const release = await locker.acquire(key);
  const held = performance.now();
  await release();
  await locker.close();
  return { import: imported - start, firstLock: held - start };
}
