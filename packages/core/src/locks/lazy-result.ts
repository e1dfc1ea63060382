import { LockConfigError } from "../errors/config-error.js";

/** Throws if a task has returned work that only runs when it is consumed, which would be after the release. */
export function refuseLazy(result: unknown, key: string): void {
  const lazy = typeof result === "object" && result !== null ? describeLazy(result) : undefined;
  if (lazy === undefined) return;
  const message = `The task of "${key}" returned ${lazy.kind}, whose code would run after the lock is released. ${lazy.remedy} If it needs no lock, return it inside an object.`;
  throw new LockConfigError({ field: "task", accepted: "a function that finishes its work", key, message });
}

function describeLazy(result: object): { readonly kind: string; readonly remedy: string } | undefined {
  try {
    if (isGenerator(result)) {
      return {
        kind: "a generator",
        remedy: "Consume it inside the task, or pass an async generator to streamWithLock.",
      };
    }
    if (isObservable(result)) {
      return { kind: "an Observable", remedy: "Await it inside the task, with firstValueFrom or lastValueFrom." };
    }
  } catch {
    // A proxy can throw, and its target is then unknown.
  }
  return undefined;
}

/** Other iterators, such as that of `events.on`, have the same methods, but run none of the task's code. */
function isGenerator(result: object): boolean {
  if (!("throw" in result && "next" in result)) return false;
  if (/^(?:Async)?Generator$/.test(String(Reflect.get(result, Symbol.toStringTag)))) return true;
  // For an old target, TypeScript and esbuild compile a generator to a plain object with anonymous functions.
  return Object.hasOwn(result, "next") && typeof result.next === "function" && result.next.name === "";
}

/** A Subject has `next` and runs no code of its own, unless it is the result of `pipe` and so has an operator. */
function isObservable(result: object): boolean {
  if (!("subscribe" in result && "pipe" in result)) return false;
  return !("next" in result) || Reflect.get(result, "operator") !== undefined;
}
