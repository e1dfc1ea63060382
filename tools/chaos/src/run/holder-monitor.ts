import { setTimeout as sleep } from "node:timers/promises";
import type { Environment } from "../environments/environment.js";
import { type Event, now } from "../history/event.js";
import { openLocks } from "../workers/backend-entry.js";
import type { Keys } from "../workers/worker-config.js";

const pollIntervalMs = 400;

/**
 * Polls the server for the holders of each lock, because a process may hold a lock without knowing it. Resolves with a
 * function that stops the polling.
 */
export async function monitorHolders(
  environment: Environment,
  keys: Keys,
  record: (event: Event) => void,
): Promise<() => Promise<void>> {
  const entry = environment.monitoredEntry ?? environment.directEntry;
  const { locks, close } = await openLocks(entry, { backendTimeout: 1_000 });
  const all = [...keys.exclusive, ...keys.shared, ...keys.limited, ...keys.longHeld];
  const lastOwners = new Map<string, readonly string[]>();
  let isStopped = false;
  const poll = async (key: string): Promise<void> => {
    const asked = now();
    const { holders } = await locks.inspect(key);
    // Only an attempt with its own queue entry has its own owner, such as "w2.5". The others use the process name.
    const known = holders.filter(({ owner }) => owner.includes("."));
    const reply = { ts: now(), proc: "monitor", key, asked };
    for (const { owner, expiresIn } of known) {
      record({
        ...reply,
        op: "seen",
        hold: owner,
        ...(expiresIn !== undefined && { expiresBy: reply.ts + expiresIn }),
      });
    }
    const owners = known.map(({ owner }) => owner);
    for (const hold of lastOwners.get(key) ?? []) if (!owners.includes(hold)) record({ ...reply, op: "gone", hold });
    lastOwners.set(key, owners);
  };
  const polling = (async () => {
    while (!isStopped) {
      const asked = now();
      // A fault can also hit the monitor, so its requests may fail.
      const results = await Promise.allSettled(all.map(poll));
      if (results.every(({ status }) => status === "fulfilled")) {
        record({ ts: now(), proc: "monitor", op: "look", asked });
      }
      await sleep(pollIntervalMs);
    }
  })();
  return async () => {
    isStopped = true;
    await polling;
    await close();
  };
}
