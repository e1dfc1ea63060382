import { createLocks } from "@dlock/core";

// In production, a file would give each replica its own locks.
const fallback = process.env.NODE_ENV === "production" ? undefined : "sqlite:./locks.db";

/** Returns this process's `Locks`. It is created on the first request, because `next build` also loads this file. */
export function getLocks() {
  // Next.js loads this module once per route, and again on each hot reload. A global variable survives both.
  globalThis.locks ??= createLocks(process.env.DLOCK_URL || fallback);
  return globalThis.locks;
}
