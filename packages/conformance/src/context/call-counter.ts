import type { LockProvider } from "@dlock/core";
import type { Claim } from "@dlock/core/adapter";

/** A wrapped provider, with the number of method calls on its claims. */
export interface CallCounter {
  readonly provider: LockProvider;
  /** Returns how many times the method was called, summed over all claims. */
  calls(method: "tryAcquire" | "waitTurn" | "renew" | "release"): number;
}

/** Wraps a provider so that calls to its claims are counted. */
export function countCalls(inner: LockProvider): CallCounter {
  const counts = new Map<PropertyKey, number>();
  const withCallCounting = (claim: Claim): Claim =>
    new Proxy(claim, {
      get(target, name) {
        const method: unknown = Reflect.get(target, name, target);
        if (typeof method !== "function") return method;
        return (...args: unknown[]): unknown => {
          counts.set(name, (counts.get(name) ?? 0) + 1);
          return Reflect.apply(method, target, args);
        };
      },
    });
  const provider: LockProvider = {
    guarantees: inner.guarantees,
    claim: (request) => withCallCounting(inner.claim(request)),
  };
  return { provider, calls: (method) => counts.get(method) ?? 0 };
}
