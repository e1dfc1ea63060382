import { settledWithin } from "@dlock/core/adapter";

/** How long a preferred server has to reply before we also ask the others. A silent one fails only after seconds. */
export const headStartMs = 250;

/**
 * Sends hedged requests: it starts each step when the earlier ones have failed, or have had their head start. Resolves
 * with the first result. If all steps fail, rejects with an `AggregateError`.
 */
export async function firstSuccess<Result extends object>(steps: readonly (() => Promise<Result>)[]): Promise<Result> {
  const started: Promise<Result>[] = [];
  for (const step of steps) {
    started.push(step());
    const outcome = Promise.any(started).catch(() => undefined);
    const result = (await settledWithin(headStartMs, [outcome], { background: true })) && (await outcome);
    if (result) return result;
  }
  return Promise.any(started);
}
