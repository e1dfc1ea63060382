/** Limits reuse, because some providers never remove their listeners and Node warns at eleven. */
const mostWaits = 10;
const mostFree = 100;

const free: WaitController[] = [];

/** A pooled `AbortController` for `waitTurn`. Creating a controller costs more than the rest of a short wait. */
export class WaitController extends AbortController {
  #waits = 0;

  /** Takes a controller from the pool, or creates one. */
  static take(): WaitController {
    return free.pop() ?? new WaitController();
  }

  /** Returns the controller to the pool. Call this only if the wait ended without being aborted. */
  giveBack(): void {
    this.#waits += 1;
    if (this.#waits < mostWaits && free.length < mostFree) free.push(this);
  }
}
