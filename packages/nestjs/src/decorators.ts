import { type AcquireOptions, LockConfigError } from "@dlock/core";
import { checkKey } from "@dlock/core/adapter";
import type { OnceOptions } from "@dlock/core/recipes";
import { Inject } from "@nestjs/common";
import { addJob } from "./jobs.js";
import { MethodRunner } from "./method-runner.js";
import { takeRunNow } from "./run-now.js";

/** The key of a lock, or a function that makes it of the first arguments of the method. */
export type MethodKey<Args extends unknown[]> = string | ((...args: Args) => string);

type Decorator<Args extends unknown[], Result> = <Method extends (...args: [...Args, ...never[]]) => Result>(
  target: object,
  name: string | symbol,
  descriptor: TypedPropertyDescriptor<Method>,
) => void;

/** The property into which Nest injects the runner. Nest's error names it if the application lacks the module. */
const property = "DlockModule";

/**
 * Runs an async method of a provider or controller as `locks.withLock` runs a task: it waits for the lock, and rejects
 * with the same errors.
 */
export function WithLock<Args extends unknown[] = []>(
  key: MethodKey<Args>,
  options: AcquireOptions = {},
): Decorator<Args, PromiseLike<unknown>> {
  if (typeof key !== "function") checkKey(key);
  return decorator("@WithLock", key, (runner, key, _, body) => runner.withLock(key, options, body));
}

/**
 * Runs a method in one copy of the application at each tick, as `once` does. In the other copies, and during a
 * shutdown, the method resolves with `undefined` and does nothing. The period is that of `@Cron` or `@Interval`, above
 * or below this decorator, unless the options have `every`. Without a period, or with options that `once` refuses, the
 * application fails to start. `runNow` runs the method between two ticks.
 */
export function Once<Args extends unknown[] = []>(
  key: MethodKey<Args>,
  options: OnceOptions = {},
): Decorator<Args, PromiseLike<unknown> | void> {
  if (typeof key !== "function") checkKey(key);
  return (target, name, descriptor) => {
    const decorate = decorator("@Once", key, (runner, key, method, body) =>
      takeRunNow(name) ? runner.runNow(key, options, body) : runner.once(key, options, method, body),
    );
    decorate(target, name, descriptor);
    addJob(target, name, options);
  };
}

function decorator<Args extends unknown[]>(
  label: string,
  key: MethodKey<Args>,
  run: (runner: MethodRunner, key: string, method: object, body: () => unknown) => Promise<unknown>,
): (target: object, name: string | symbol, descriptor?: PropertyDescriptor) => void {
  return (target, name, descriptor) => {
    const original: unknown = descriptor?.value;
    if (descriptor === undefined || typeof original !== "function" || typeof target === "function") {
      throw new LockConfigError(label, String(name), "a method that is not static, with experimentalDecorators");
    }
    Inject(MethodRunner)(target, property);
    async function guarded(this: Record<string | symbol, unknown> | undefined, ...args: Args): Promise<unknown> {
      const runner = this?.[property] as MethodRunner | undefined;
      if (runner === undefined) {
        const accepted = "a method of an object that Nest has made, called after its constructor";
        throw new LockConfigError(label, `${target.constructor.name}.${String(name)}`, accepted);
      }
      // Decorators above this one may have wrapped the method again. The scheduler reads the outermost function.
      const outermost = (this?.[name] ?? guarded) as object;
      const body = (): unknown => Reflect.apply(original as () => unknown, this, args);
      return run(runner, typeof key === "function" ? key(...args) : key, outermost, body);
    }
    // Decorators below this one, such as @Cron and @Post, have left their metadata at the function itself.
    for (const entry of Reflect.getMetadataKeys(original)) {
      Reflect.defineMetadata(entry, Reflect.getMetadata(entry, original), guarded);
    }
    descriptor.value = Object.defineProperty(guarded, "name", { value: original.name });
  };
}
