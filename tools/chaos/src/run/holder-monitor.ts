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
  const { locks, close } = await openLocks(environment.directEntry, { backendTimeout: 1_000 });
  const all = [...keys.exclusive, ...keys.shared, ...keys.limited];
  let isStopped = false;
  const poll = async (key: string): Promise<void> => {
    const asked = now();
    const { holders } = await locks.inspect(key);
    // Only an attempt with its own queue entry has its own owner, such as "w2.5". The others use the process name.
    for (const { owner } of holders.filter((holder) => holder.owner.includes("."))) {
      record({ ts: now(), proc: "monitor", op: "seen", hold: owner, key, asked });
    }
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
