import type { Emitter } from "../api/emitter.js";
import type { BackendSource } from "../backends/backend.js";

/** A program is unlikely to open this many `Locks` for one address on purpose. */
const many = 10;

/**
 * The counts live on `globalThis`, because a dev server that bundles this package reloads it on every change while the
 * earlier `Locks` stay open.
 */
const ofProcess = Symbol.for("dlock.open");
const shared = globalThis as { [ofProcess]?: Map<string, number> };
shared[ofProcess] ??= new Map<string, number>();
const open = shared[ofProcess];

/**
 * Counts the open `Locks` per backend address, and warns if there are suspiciously many. Call the returned function
 * when the `Locks` is closed.
 */
export function countOpen(where: BackendSource | undefined, emitter: Emitter): () => void {
  const address = addressOf(where);
  if (address === undefined) return () => {};
  const count = (open.get(address) ?? 0) + 1;
  open.set(address, count);
  if (count === many) {
    const problem = `${count} createLocks for the same backend are open in this process, each with its own connections.`;
    const remedy =
      "Call createLocks once and use the result for all keys. If a dev server reloads your module, keep it on globalThis.";
    emitter.warn({ code: "MANY_LOCKS", message: `${problem} ${remedy}` });
  }
  return () => {
    const left = (open.get(address) ?? 1) - 1;
    if (left > 0) open.set(address, left);
    else open.delete(address);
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
