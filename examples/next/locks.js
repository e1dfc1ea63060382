import { createLocks } from "@dlock/core";

/** Returns this process's `Locks`. It is created on the first request, because `next build` also loads this file. */
export function getLocks() {
  // Next.js loads this module once per route, and again on each hot reload. A global variable survives both.
  globalThis.locks ??= createLocks(process.env.DLOCK_URL || "sqlite:./locks.db");
  return globalThis.locks;
}
