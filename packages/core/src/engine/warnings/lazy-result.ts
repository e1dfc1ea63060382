import type { Hold } from "../holds/hold.js";

/** Warns if a task has returned work that only runs when it is consumed, which is after the release. */
export function warnIfLazy(result: unknown, { key, context }: Hold): void {
  const lazy = typeof result === "object" && result !== null ? describeLazy(result) : undefined;
  if (lazy === undefined) return;
  const message = `The task of "${key}" returned ${lazy.kind}, whose code runs after the lock is released. ${lazy.remedy}`;
  context.emitter.warn({ code: "LAZY_RESULT", message, key });
}

/**
 * Recognizes a lazy result by the names of its members. That matches a transpiled generator too, and calls no getter.
 */
function describeLazy(result: object): { readonly kind: string; readonly remedy: string } | undefined {
  try {
    if ("throw" in result && "next" in result) {
      return {
        kind: "a generator",
        remedy: "Consume it inside the task, or pass an async generator to streamWithLock.",
      };
    }
    if ("subscribe" in result && "pipe" in result) {
      return { kind: "an Observable", remedy: "Await it inside the task, with firstValueFrom or lastValueFrom." };
    }
  } catch {
    // A proxy can throw, and a warning must not fail the call.
  }
  return undefined;
}
