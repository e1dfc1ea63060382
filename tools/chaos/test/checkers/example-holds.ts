import type { Line } from "../history/history-builder.js";

/** Two exclusive holds of the same key that overlap. */
export const first = { hold: "a1", token: 1, from: 100, until: 500 };
export const second = { hold: "b1", token: 2, from: 300, until: 700 };

/** The event that starts the attempt a1. */
export function attemptStart(at: number, waitTimeout: number): Line {
  const conditions = { key: "k", mode: "exclusive", limit: 1, alone: true, renews: true } as const;
  return [at, "a", { op: "acquire", phase: "invoke", hold: "a1", waitTimeout, ...conditions }];
}
