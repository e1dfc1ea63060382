import type { Emitter } from "../api/emitter.js";
import type { BackendSource } from "../backends/backend.js";

/** A program is unlikely to open this many `Locks` for one address on purpose. */
const warningThreshold = 10;

/**
 * The counts live on `globalThis`, because a dev server that bundles this package reloads it on every change while the
 * earlier `Locks` stay open.
 */
const globalKey = Symbol.for("dlock.open");
const globals = globalThis as { [globalKey]?: Map<string, number> };
globals[globalKey] ??= new Map<string, number>();
const openCounts = globals[globalKey];

/**
 * Counts the open `Locks` per backend address, and warns if there are suspiciously many. Call the returned function
 * when the `Locks` is closed.
 */
export function trackOpenLocks(where: BackendSource | undefined, emitter: Emitter): () => void {
  const address = addressOf(where);
  if (address === undefined) return () => {};
  const count = (openCounts.get(address) ?? 0) + 1;
  openCounts.set(address, count);
  if (count === warningThreshold) {
    const problem = `${count} createLocks for the same backend are open in this process, each with its own connections.`;
    const remedy =
      "Call createLocks once and use the result for all keys. If a dev server reloads your module, keep it on globalThis.";
    emitter.warn({ code: "MANY_LOCKS", message: `${problem} ${remedy}` });
  }
  return () => {
    const remaining = (openCounts.get(address) ?? 1) - 1;
    if (remaining > 0) openCounts.set(address, remaining);
    else openCounts.delete(address);
  };
}

/**
 * Returns the address to count under. Returns `undefined` for a provider object and for the in-memory backend, because
 * `createLocks` opens no connections for them.
 */
function addressOf(where: BackendSource | undefined): string | undefined {
  if (where === undefined) return "";
  if (typeof where === "string") return where.startsWith("memory:") ? undefined : where;
  if ("claim" in where) return undefined;
  const { url, href = url } = where as { readonly url?: unknown; readonly href?: unknown };
  // Configurations with several backends are not counted, because each may belong to a different tenant.
  return typeof href === "string" ? addressOf(href) : undefined;
}
