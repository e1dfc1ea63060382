import { isLockError, type Locks } from "@dlock/core";
import { acquireById, extendById, inspectById, releaseById } from "@dlock/core/recipes";
import { E_LOCK_NOT_OWNED } from "@verrou/core";
import type { LockStore } from "@verrou/core/types";

/** Every lease in dlock expires, so verrou's "no expiry" becomes the longest ttl, about 24 days. */
const maxTtlMs = 2 ** 31 - 1;

/** A verrou store that holds each lock under the id of its owner. The application closes `locks`. */
export class DlockStore implements LockStore {
  readonly #locks: Locks;
  readonly #pendingKeys = new Set<string>();

  constructor(locks: Locks) {
    this.#locks = locks;
  }

  async save(key: string, owner: string, ttl: number | null): Promise<boolean> {
    // verrou expects the first of two calls to win, but a connection pool may reorder their requests.
    if (this.#pendingKeys.has(key)) return false;
    this.#pendingKeys.add(key);
    try {
      // verrou refuses an owner that holds the lock already, and its retries must not extend that lock.
      if (await inspectById(this.#locks, key, owner)) return false;
      const { isNew } = await acquireById(this.#locks, key, owner, { ttl: ttl ?? maxTtlMs, waitTimeout: 0 });
      return isNew;
    } catch (error) {
      if (isLockError(error) && error.code === "LOCK_TIMEOUT") return false;
      throw error;
    } finally {
      this.#pendingKeys.delete(key);
    }
  }

  async extend(key: string, owner: string, ttl: number): Promise<void> {
    const isExtended = await extendById(this.#locks, key, owner, { ttl });
    if (!isExtended) throw new E_LOCK_NOT_OWNED();
  }

  async delete(key: string, owner: string): Promise<void> {
    const isReleased = await releaseById(this.#locks, key, owner);
    if (!isReleased) throw new E_LOCK_NOT_OWNED();
  }

  async forceDelete(key: string): Promise<void> {
    await this.#locks.forceRelease(key, { any: true, grace: 0 });
  }

  async exists(key: string): Promise<boolean> {
    const { holders } = await this.#locks.inspect(key);
    return holders.length > 0;
  }
}
