/**
 * Defines how `util.inspect` and the console print instances of a class. Without this hook, the printer in Chai and
 * Vitest calls any method named `inspect`. It would pass `Locks.inspect` a number as the key, which causes an unhandled
 * rejection.
 */
export function setInspectOutput<Instance extends object>(
  prototype: Instance,
  format: (instance: Instance) => unknown,
): void {
  Object.defineProperty(prototype, Symbol.for("nodejs.util.inspect.custom"), {
    value(this: Instance) {
      return format(this);
    },
  });
}
