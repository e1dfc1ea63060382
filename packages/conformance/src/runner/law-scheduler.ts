/**
 * Schedules tests like a fair read-write lock, because a runner may start them concurrently. Ordinary tests run in
 * parallel, and a test that must run alone excludes all others.
 */
export class LawScheduler {
  /** Settles when all tests that were scheduled so far have finished. */
  #allOver: Promise<unknown> = Promise.resolve();
  /** Settles when the most recent test that must run alone has finished. */
  #loneOver: Promise<unknown> = Promise.resolve();

  async run<Result>(alone: boolean, law: () => Promise<Result>): Promise<Result> {
    const done = (alone ? this.#allOver : this.#loneOver).then(law);
    const over = done.catch(() => {});
    this.#allOver = Promise.all([this.#allOver, over]);
    if (alone) this.#loneOver = over;
    return done;
  }
}
