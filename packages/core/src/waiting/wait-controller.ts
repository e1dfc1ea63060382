/** Limits reuse, because some providers never remove their listeners and Node warns at eleven. */
const maxUses = 10;
const maxPoolSize = 100;

const pool: WaitController[] = [];

/** A pooled `AbortController` for `waitTurn`. Creating a controller costs more than the rest of a short wait. */
export class WaitController extends AbortController {
  #uses = 0;

  /** Takes a controller from the pool, or creates one. */
  static take(): WaitController {
    return pool.pop() ?? new WaitController();
  }

  /** Returns the controller to the pool. Call this only if the wait ended without being aborted. */
  recycle(): void {
    this.#uses += 1;
    if (this.#uses < maxUses && pool.length < maxPoolSize) pool.push(this);
  }
}
