// Imported rather than global, because fake timers in a test may have replaced the global function.
import { setImmediate } from "node:timers";
import type { HoldRegistry } from "../holds/hold-registry.js";

/** Warns about the locks that `close` leaves behind. Call it after the wait for the pending releases. */
export async function warnIfNotReleased(holds: HoldRegistry): Promise<void> {
  // A hold that is still active at this point is waiting for the reply to its release.
  const keys = [...holds.releases.unreleasedKeys(), ...holds.all().map(({ key }) => key)];
  const [key] = keys;
  if (key === undefined) return;
  const locks = keys.length === 1 ? `"${key}"` : `${keys.length} locks, such as "${key}"`;
  const message = `close() could not confirm the release of ${locks}. Other processes may have to wait until the ttl has passed. Check the backend, and close the locks before their client.`;
  holds.emitter.warn({ code: "NOT_RELEASED", key, message });
  // A process warning is printed one turn later, and many programs exit as soon as `close` resolves.
  if (!holds.emitter.hasListeners("warning")) await new Promise<void>((resolve) => setImmediate(resolve));
}
