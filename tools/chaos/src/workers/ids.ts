import { LockBackendError, LockLostError, type Locks } from "@dlock/core";
import { acquireById, extendById, releaseById } from "@dlock/core/recipes";
import type { CheckedLock } from "./certainty.js";
import type { AttemptPlan } from "./plan.js";

/** The part of the ttl that the holder relies on. The rest is for clock drift. */
const certainFraction = 0.97;

/** Acquires one lock after another under the same id, so that a late request of an earlier call would end a hold. */
export class IdHolder {
  readonly #locks: Locks;
  readonly #id: string;
  readonly #ttl: number;
  readonly #lastTokens = new Map<string, bigint>();

  constructor(locks: Locks, id: string, ttl: number) {
    this.#locks = locks;
    this.#id = id;
    this.#ttl = ttl;
  }

  /** Presents the id's lock like one without renewal, so that the checkers apply unchanged. */
  async acquire({ key, options: { waitTimeout, backendTimeout } }: AttemptPlan): Promise<CheckedLock> {
    const [locks, id, ttl] = [this.#locks, this.#id, this.#ttl];
    const fail = (): never => {
      throw new LockBackendError("The id did not get a new lock.", { key });
    };
    const release = (): Promise<boolean> => releaseById(locks, key, id, { backendTimeout }).catch(() => false);
    const { fencingToken } = await acquireById(locks, key, id, { ttl, waitTimeout, backendTimeout }).catch(
      (error: unknown) => (error instanceof LockLostError ? fail() : Promise.reject(error as Error)),
    );
    // After a failed release the id still has its previous token, which the history must not record twice.
    if (this.#lastTokens.get(key) === fencingToken) return release().then(fail);
    this.#lastTokens.set(key, fencingToken);

    // The call may have waited, so only an extension tells from when the ttl counts.
    const certainUntil = performance.now() + certainFraction * ttl;
    const certainFor = (): number => Math.max(0, certainUntil - performance.now());
    const isHeld = await extendById(locks, key, id, { ttl, backendTimeout });
    if (!isHeld || certainFor() === 0) fail();
    const throwIfLost = (marginMs = 0): void => {
      if (certainFor() <= marginMs) throw new LockLostError(key, "has expired");
    };
    return {
      fencingToken,
      ttl,
      signal: AbortSignal.timeout(Math.ceil(certainFor())),
      certainFor,
      throwIfLost,
      release,
    };
  }
}
