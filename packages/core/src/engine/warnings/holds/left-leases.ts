import { monotonicNow } from "../../../time/clock.js";

/** Bounds the memory of a process with very many cooldowns. Forgetting one can only cause a needless warning. */
const maxLeases = 10_000;
/** The keys whose leases this process has left to expire, oldest first, each with its monotonic expiry time. */
const leases = new Map<string, number>();

/** Records a lease that keeps this process's label without being one of its holds. */
export function addLeftLease(key: string, end: number): void {
  leases.delete(key);
  for (const [oldKey, oldEnd] of leases) {
    if (leases.size < maxLeases && oldEnd > monotonicNow()) break;
    leases.delete(oldKey);
  }
  leases.set(key, end);
}

export function hasLeftLease(key: string): boolean {
  return leases.has(key);
}
