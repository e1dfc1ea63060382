/**
 * Returns the allowance for clock drift over a duration, in milliseconds: 1% plus 2 ms, as in the Redlock algorithm.
 */
export function driftMargin(durationMs: number): number {
  return durationMs / 100 + 2;
}
