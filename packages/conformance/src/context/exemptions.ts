import type { Guarantees } from "@dlock/core";

// Each function returns the guarantee that exempts a provider from a test, or `undefined` if the test applies.

/** Exempts providers without shared mode. */
export function withoutShared({ modes }: Pick<Guarantees, "modes">): string | undefined {
  return modes.includes("shared") ? undefined : "modes: without shared";
}

/** Exempts providers without semaphores. */
export function withoutSemaphore({ modes }: Pick<Guarantees, "modes">): string | undefined {
  return modes.includes("semaphore") ? undefined : "modes: without semaphore";
}

/** Exempts providers whose holds are not based on a lease. */
export function withoutLease({ alive }: Pick<Guarantees, "alive">): string | undefined {
  return alive === "lease" ? undefined : `alive: ${alive}`;
}

/** Exempts providers whose holds are based on a lease. */
export function withLease({ alive }: Pick<Guarantees, "alive">): string | undefined {
  return alive === "lease" ? "alive: lease" : undefined;
}

/** Exempts providers that do not serve waiters in order. */
export function withoutOrder({ order }: Pick<Guarantees, "order">): string | undefined {
  return order === "none" ? "order: none" : undefined;
}

/** Exempts providers whose tokens may reset when the server loses its data. */
export function withBestEffortTokens({ fencing }: Pick<Guarantees, "fencing">): string | undefined {
  return fencing === "best-effort" ? "fencing: best-effort" : undefined;
}

/** Exempts providers whose waiters poll. */
export function withPolling({ waiting }: Pick<Guarantees, "waiting">): string | undefined {
  return waiting === "poll" ? "waiting: poll" : undefined;
}
