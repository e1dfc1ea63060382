import { LockConfigError } from "../errors/errors.js";

/** The arguments after the key: either `(task)` or `(options, task)`. */
export type SectionArguments<Options, Task> = readonly [Task] | readonly [Options | undefined, Task];

/** The name of the calling method, for error messages. */
export type SectionMethod = "withLock" | "tryWithLock" | "withAnyStripe";

const accepted = "a function, after the key and the options";

/** Separates the options from the task. Throws a `LockConfigError` that explains common mistakes. */
export function parseSectionArguments<Options, Task>(
  method: SectionMethod,
  key: unknown,
  given: SectionArguments<Options, Task>,
): { readonly options: Options | undefined; readonly task: Task } {
  const [options, task] = given.length === 1 ? [undefined, given[0]] : given;
  if (typeof task === "function") return { options, task };
  const aboutKey = typeof key === "string" ? key : undefined;
  throw new LockConfigError("task", task, accepted, aboutKey, undefined, mistakeIn(method, given));
}

function mistakeIn(method: SectionMethod, given: readonly unknown[]): string | undefined {
  const start = method === "withAnyStripe" ? `${method}(` : `${method}(key, `;
  if (given.some(isPromise)) {
    return `${method} needs a function but got a promise, so the work has already started without the lock. Write ${start}() => work()).`;
  }
  if (typeof given[0] === "function") {
    return `${method} takes the options before the task. Write ${start}options, task).`;
  }
  // `withLock(key, work())` passes `undefined` if `work` is synchronous. Unlike a missing task, that counts as an
  // argument.
  const last = given.at(-1);
  if (given.length > 0 && last === undefined) {
    return `${method} needs a function but got undefined. If you wrote ${start}work()), the work has run without the lock. Write ${start}() => work()).`;
  }
  return undefined;
}

function isPromise(value: unknown): boolean {
  return typeof value === "object" && value !== null && "then" in value && typeof value.then === "function";
}
