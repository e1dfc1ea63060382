// Not the global one, which jsdom lacks.
import { setImmediate } from "node:timers";
import { LockBackendError } from "../errors/errors.js";
import { monotonicNow } from "./clock.js";
import { DeadlineTimer, type TimerOptions } from "./deadline-timer.js";

/** ms by which a timer may be late although the event loop was not blocked. */
const punctual = 20;

/**
 * Calls back now that `deadline` (monotonic ms) has passed. After a blocked event loop, the answers that have arrived meanwhile are read before
 * that.
 */
export function afterAnswers(deadline: number, callback: () => void): void {
  if (monotonicNow() > deadline + punctual) setImmediate(callback);
  else callback();
}

/** Calls back after the answers that are there already. */
const soon = Promise.resolve();

/** Hears how a call ended, also when that is after its deadline. Must not throw. */
interface AnswerListener<Answer, Value> {
  /** Returns the value for the caller. */
  answered(answer: Answer): Value;
  failed(error: unknown): void;
}

/**
 * Settles as the call does, but rejects with `late()` when the call has not settled at `deadline` (monotonic ms).
 * Rejects also when the call throws. `listener` may change the answer.
 */
export function withDeadline<Answer, Value = Answer>(
  call: () => Promise<Answer>,
  deadline: number,
  late: () => Error,
  options: TimerOptions,
  listener?: AnswerListener<Answer, Value>,
): Promise<Value> {
  return new Promise((resolve, reject) => {
    let over = false;
    let timer: DeadlineTimer | undefined;
    const end = () => {
      over = true;
      timer?.clear();
    };
    invoke(call).then(
      (answer) => {
        end();
        // Without a listener, both types are the same.
        resolve(listener === undefined ? (answer as unknown as Value) : listener.answered(answer));
      },
      (error: unknown) => {
        end();
        listener?.failed(error);
        reject(error);
      },
    );
    // A lock in memory has answered by then, and needs no timer.
    void soon.then(() => {
      if (over) return;
      const fail = () => void (over || reject(late()));
      timer = new DeadlineTimer(() => afterAnswers(deadline, fail), options);
      timer.set(deadline);
    });
  });
}

/** Makes the error for a backend that has not answered since `since` (monotonic ms). */
export function silenceError(key: string, since: number): LockBackendError {
  const waited = Math.round(monotonicNow() - since);
  return new LockBackendError(`the backend did not answer for ${waited} ms about "${key}"`, { key, retryable: true });
}

/** Calls the function, and turns what it throws into a rejection. */
export function invoke<Value>(call: () => Promise<Value>): Promise<Value> {
  try {
    // A provider of a third party may return something else than a promise.
    return Promise.resolve(call());
  } catch (error) {
    return Promise.reject(error as Error);
  }
}
