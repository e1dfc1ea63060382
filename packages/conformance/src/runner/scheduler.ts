/**
 * Schedules tests like a fair read-write lock, because a runner may start them concurrently. Ordinary tests run in
 * parallel, and a test that must run alone excludes all others.
 */
export class TestScheduler {
  /** Settles when all tests that were scheduled so far have finished. */
  #allFinished: Promise<unknown> = Promise.resolve();
  /** Settles when the most recent test that must run alone has finished. */
  #soloFinished: Promise<unknown> = Promise.resolve();

  async run<Result>(runsAlone: boolean, test: () => Promise<Result>): Promise<Result> {
    const done = (runsAlone ? this.#allFinished : this.#soloFinished).then(test);
    const finished = done.catch(() => {});
    this.#allFinished = Promise.all([this.#allFinished, finished]);
    if (runsAlone) this.#soloFinished = finished;
    return done;
  }
}
