import { type AcquireOptions, LockConfigError } from "@dlock/core";
import { checkKey } from "@dlock/core/adapter";
import type { JobOptions } from "@dlock/core/recipes";
import { Inject, Optional } from "@nestjs/common";
import { ModulesContainer } from "@nestjs/core";
import { addJob } from "./jobs.js";
import { Locks } from "./locks.js";
import { type Callee, MethodRunner } from "./method-runner.js";
import { consumeRunNow } from "./run-now.js";

/**
 * A lock key, or a function that derives the key from the method's leading arguments. The function gets the provider as
 * `this`, whose type it has to declare.
 */
export type MethodKey<Args extends unknown[]> = string | ((this: never, ...args: Args) => string);

type Decorator<Args extends unknown[], Result> = <Method extends (...args: [...Args, ...never[]]) => Result>(
  target: object,
  name: string | symbol,
  descriptor: TypedPropertyDescriptor<Method>,
) => void;

/**
 * The property into which Nest injects the locks. It is named after the module, because Nest's error shows this name
 * if the module was not imported.
 */
const locksProperty = "DlockModule";
const runnerProperty = "DlockMethodRunner";

/**
 * Runs an async method of a provider or controller under a lock. Like `locks.withLock`, it waits for the lock, and
 * rejects with the same errors.
 *
 * @example
 * ```ts
 * import { WithLock } from "@dlock/nestjs";
 * import { Injectable } from "@nestjs/common";
 *
 * @Injectable()
 * class OrderService {
 *   @WithLock((id: string) => `order:${id}`, { waitTimeout: 5_000 })
 *   async ship(id: string): Promise<void> {
 *     console.log("Shipping", id);
 *   }
 * }
 * ```
 */
export function WithLock<Args extends unknown[] = []>(
  key: MethodKey<Args>,
  options: AcquireOptions = {},
): Decorator<Args, PromiseLike<unknown>> {
  if (typeof key !== "function") checkKey(key);
  return decorator("@WithLock", key, (runner, key, _, body) => runner.withLock(key, options, body));
}

/**
 * Runs a scheduled method in only one instance of the application per tick, like `once`. In the other instances, and
 * during shutdown, the method does nothing and resolves with `undefined`. Use `runNow` to run it between ticks.
 *
 * Unless the options set `every` or `next`, the period comes from the method's `@Cron` or `@Interval`, in either
 * decorator order. The application fails to start if there is neither a period nor `atLeast`, if the options are
 * invalid, or if another class or method has the same fixed key.
 *
 * @example
 * ```ts
 * import { Once } from "@dlock/nestjs";
 * import { Injectable } from "@nestjs/common";
 * import { Cron } from "@nestjs/schedule";
 *
 * @Injectable()
 * class ReportService {
 *   @Cron("0 3 * * *")
 *   @Once("report")
 *   async send(): Promise<void> {
 *     console.log("Sending the report");
 *   }
 * }
 * ```
 */
export function Once<Args extends unknown[] = []>(
  key: MethodKey<Args>,
  options: JobOptions = {},
): Decorator<Args, PromiseLike<unknown> | void> {
  if (typeof key !== "function") checkKey(key);
  return (target, name, descriptor) => {
    const decorate = decorator("@Once", key, (runner, key, callee, body) =>
      consumeRunNow(name) ? runner.runNow(key, options, body) : runner.once(key, options, callee, body),
    );
    decorate(target, name, descriptor);
    addJob(target, name, { key, options });
  };
}

function decorator<Args extends unknown[]>(
  label: string,
  key: MethodKey<Args>,
  run: (runner: MethodRunner, key: string, callee: Callee, body: () => unknown) => Promise<unknown>,
): (target: object, name: string | symbol, descriptor?: PropertyDescriptor) => void {
  return (target, name, descriptor) => {
    const original: unknown = descriptor?.value;
    if (descriptor === undefined || typeof original !== "function" || typeof target === "function") {
      const accepted = "an instance method, with experimentalDecorators enabled";
      const message = `${label} cannot decorate ${String(name)}. Use it on ${accepted}.`;
      throw new LockConfigError({ field: label, value: String(name), accepted, message });
    }
    Inject(Locks)(target, locksProperty);
    Inject(MethodRunner)(target, runnerProperty);
    Optional()(target, runnerProperty);
    async function guarded(this: Record<string | symbol, unknown> | undefined, ...args: Args): Promise<unknown> {
      const runner = this && runnerOf(this);
      if (this === undefined || runner === undefined) {
        const method = `${target.constructor.name}.${String(name)}`;
        const accepted = "an instance that Nest created, after its constructor has returned";
        const message = `${method} uses ${label}, but Nest has not injected its locks. Call it on ${accepted}.`;
        throw new LockConfigError({ field: label, value: method, accepted, message });
      }
      // Decorators above this one may have wrapped the method again, and the scheduler reads its metadata from the
      // outermost function.
      const callee = { provider: this, method: (this[name] ?? guarded) as object };
      const body = (): unknown => Reflect.apply(original as () => unknown, this, args);
      return run(runner, typeof key === "function" ? key.apply(this as never, args) : key, callee, body);
    }
    // Decorators below this one, such as @Cron and @Post, stored their metadata on the original function. Copy it to
    // the wrapper, or Nest would not find it.
    for (const entry of Reflect.getMetadataKeys(original)) {
      Reflect.defineMetadata(entry, Reflect.getMetadata(entry, original), guarded);
    }
    descriptor.value = Object.defineProperty(guarded, "name", { value: original.name });
  };
}

/** A unit test provides `Locks` without the module. The runner is then missing, or is a mock from `useMocker`. */
function runnerOf(instance: Record<string, unknown>): MethodRunner | undefined {
  const runner = instance[runnerProperty];
  if (runner instanceof MethodRunner) return runner;
  const locks = instance[locksProperty] as Locks | undefined;
  return locks && new MethodRunner(locks, new ModulesContainer(), 0);
}
