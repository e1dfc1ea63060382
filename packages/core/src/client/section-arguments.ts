import { LockConfigError } from "../errors/errors.js";

/** The arguments of a call that runs a task: the task, or the options and the task. */
export type SectionArguments<Options, Task> = readonly [Task] | readonly [Options | undefined, Task];

/** The method that was called, for messages. */
export type SectionMethod = "withLock" | "tryWithLock" | "withAnyStripe";

const accepted = "a function, behind the key and the options";

/** Separates the options from the task. Throws a `LockConfigError` that names the mistake. */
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
  // A synchronous function that returns nothing looks like a missing task, but it counts as an argument.
  const last = given.at(-1);
  if (given.length > 0 && last === undefined) {
    return `${method} needs a function but got undefined. If you wrote ${start}work()), the work has run without the lock. Write ${start}() => work()).`;
  }
  return undefined;
}

function isPromise(value: unknown): boolean {
  return typeof value === "object" && value !== null && "then" in value && typeof value.then === "function";
}
