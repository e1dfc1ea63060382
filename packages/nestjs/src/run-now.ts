import { AsyncLocalStorage } from "node:async_hooks";
import { LockConfigError } from "@dlock/core";
import { isJob } from "./jobs.js";

/**
 * The `runNow` call that is in progress. It travels in the async context because it has to pass through any decorators
 * above `@Once`.
 */
const requests = new AsyncLocalStorage<{ readonly name: string | symbol; isConsumed: boolean }>();

/** Makes TypeScript infer the members of `this`, whose own type is generic and has no known method names. */
type Members<Provider> = { [Name in keyof Provider]: Provider[Name] };
type MethodName<Provider> = {
  [Name in keyof Provider]: Provider[Name] extends (...args: never[]) => unknown ? Name : never;
}[keyof Provider];
type ArgumentsOf<Method> = Method extends (...args: infer Args) => unknown ? Args : never;
type ResultOf<Method> = Method extends (...args: never[]) => infer Result ? Awaited<Result> : never;

/**
 * Runs a `@Once` method outside its schedule, and resolves with its result. A direct call would be skipped until the
 * next tick.
 *
 * It never overlaps another run: like `runNow` from `@dlock/core/recipes`, it rejects with `LockTimeoutError` unless
 * the lock is free or the run that holds it has finished.
 *
 * @example
 * ```ts
 * import { runNow } from "@dlock/nestjs";
 *
 * // The injected provider, whose `send` method is decorated with `@Once`.
 * declare const reports: { send(): Promise<void> };
 *
 * await runNow(reports, "send");
 * ```
 */
export function runNow<Provider extends object, Name extends MethodName<Provider>>(
  provider: Members<Provider>,
  name: Name,
  ...args: ArgumentsOf<Provider[Name]>
): Promise<ResultOf<Provider[Name]>>;
export function runNow<Provider extends object, Name extends MethodName<Provider>>(
  provider: Provider,
  name: Name,
  ...args: ArgumentsOf<Provider[Name]>
): Promise<ResultOf<Provider[Name]>>;
export async function runNow<Provider extends object, Name extends MethodName<Provider>>(
  provider: Provider,
  name: Name,
  ...args: ArgumentsOf<Provider[Name]>
): Promise<ResultOf<Provider[Name]>> {
  if (typeof name === "number" || !isJob(provider, name)) {
    throw new LockConfigError("runNow", name, 'a provider and the name of its @Once method: runNow(reports, "send")');
  }
  const method = provider[name] as (...methodArgs: unknown[]) => ResultOf<Provider[Name]>;
  return requests.run({ name, isConsumed: false }, () => Reflect.apply(method, provider, args));
}

/**
 * Returns true if `runNow` called this method. It returns true only once per call, so jobs that the method calls keep
 * their schedule.
 */
export function consumeRunNow(name: string | symbol): boolean {
  const request = requests.getStore();
  if (request?.name !== name || request.isConsumed) return false;
  request.isConsumed = true;
  return true;
}
