// Imported because jsdom has no global `setImmediate`.
import { setImmediate } from "node:timers";
import { LockBackendError } from "../errors/errors.js";
import { monotonicNow } from "./clock.js";
import { DeadlineTimer, type TimerOptions } from "./deadline-timer.js";

/** A timer that fires later than this indicates that the event loop was blocked. */
const punctual = 20;

/**
 * Runs the handler of an expired `deadline`. If the event loop was blocked, it first lets Node read the replies that
 * arrived in the meantime, so that they are not mistaken for timeouts.
 */
export function afterAnswers(deadline: number, callback: () => void): void {
  if (monotonicNow() > deadline + punctual) setImmediate(callback);
  else callback();
}

/** A callback on this promise runs after the callbacks of promises that have already settled. */
const soon = Promise.resolve();

/** Observes how a call settles, even if that happens after its deadline. The methods must not throw. */
interface AnswerListener<Answer, Value> {
  /** Maps the reply to the value that `withDeadline` resolves with. */
  answered(answer: Answer): Value;
  failed(error: unknown): void;
}

/**
 * Runs `call` and settles with its result, or rejects with `createTimeoutError()` if it is still pending at `deadline`
 * (a time on the monotonic clock). A synchronous throw becomes a rejection. `listener` can observe the result and
 * transform the reply.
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
        // Without a listener, `Value` is the same type as `Reply`.
        resolve(listener === undefined ? (answer as unknown as Value) : listener.answered(answer));
      },
      (error: unknown) => {
        end();
        listener?.failed(error);
        reject(error);
      },
    );
    // Start the timer one microtask later. The in-memory backend has replied by then, so it never needs a timer.
    void soon.then(() => {
      if (over) return;
      const fail = () => {
        if (!over) reject(late());
      };
      timer = new DeadlineTimer(() => afterAnswers(deadline, fail), options);
      timer.set(deadline);
    });
  });
}

/** Creates the error for a request that was sent at the monotonic time `since` and got no reply. */
export function silenceError(key: string, since: number): LockBackendError {
  const waited = Math.round(monotonicNow() - since);
  const message = `the backend did not answer a request for "${key}" within ${waited} ms`;
  return new LockBackendError(message, { key, retryable: true });
}

/** Calls the function and converts a synchronous throw into a rejection. */
export function invoke<Value>(call: () => Promise<Value>): Promise<Value> {
  try {
    // A third-party provider may return a value that is not a promise.
    return Promise.resolve(call());
  } catch (error) {
    return Promise.reject(error as Error);
  }
}
