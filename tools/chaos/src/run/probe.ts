import type { Guarantees } from "@dlock/core";
import type { Environment } from "../environments/environment.js";
import { now } from "../history/event.js";
import type { Violation } from "../history/observed-run.js";
import { openLocks } from "../workers/backend-entry.js";
import { type Keys, limit } from "../workers/worker-config.js";

/** Resolves with the guarantees of the backend. */
export async function guaranteesOf(environment: Environment): Promise<Guarantees> {
  const { locks, close } = await openLocks(environment.directEntry);
  const { guarantees } = locks;
  await close();
  return guarantees;
}

/**
 * Takes every key once after all workers have ended, and before that once in shared mode if the key is used so. Resolves with the keys that
 * could not be taken.
 */
export async function probe(environment: Environment, keys: Keys): Promise<readonly Violation[]> {
  const { locks, close } = await openLocks(environment.directEntry);
  try {
    const all = [...keys.exclusive, ...keys.shared, ...keys.limited];
    const looks = all.map(async (key): Promise<readonly Violation[]> => {
      try {
        // Semaphore holds of killed workers may not have expired yet.
        const terms = {
          ttl: environment.ttl,
          waitTimeout: environment.recovery,
          ...(keys.limited.includes(key) ? { limit } : {}),
        };
        // A dead writer in the queue may block only readers.
        if (keys.shared.includes(key)) await (await locks.acquire(key, { ...terms, mode: "shared" })).release();
        await (await locks.acquire(key, terms)).release();
        return [];
      } catch (error) {
        const what = `nobody is left, and it cannot be had within ${environment.recovery} ms: ${(error as Error).message}`;
        return [{ checker: "afterwards", key, at: now(), what, holds: [], announced: false }];
      }
    });
    return (await Promise.all(looks)).flat();
  } finally {
    await close();
  }
}

/** Resolves with what is left in the store after all workers have ended, and stays there. */
export async function leftovers(environment: Environment): Promise<readonly Violation[]> {
  const end = now() + (environment.placeTtl ?? environment.ttl) + 3_000;
  for (;;) {
    // If the store cannot be read, nothing proves that it is empty.
    const residue = await environment.residue().catch((error: unknown) => [`nobody can look: ${String(error)}`]);
    if (residue.length === 0) return [];
    if (now() > end) {
      return residue.map((what) => ({ checker: "residue", key: "", at: now(), what, holds: [], announced: false }));
    }
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
}
