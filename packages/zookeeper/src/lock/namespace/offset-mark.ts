/**
 * The last five decimal digits of a token offset are its mark: a 1, followed by the last four digits of a server
 * incarnation's id. The mark shows that the offset has already been raised since the servers last restarted.
 */
const [markBase, incarnationModulus, markModulus] = [10_000n, 10_000n, 100_000n];

/** Returns the incarnation digits in the offset's mark, or `undefined` if the offset has no mark. */
export function markedIncarnation(offset: bigint): bigint | undefined {
  const mark = modulo(offset, markModulus) - markBase;
  return mark >= 0n && mark < incarnationModulus ? mark : undefined;
}

/** Returns the smallest offset that is at least `min` and carries the incarnation's mark. */
export function markedOffset(min: bigint, incarnation: bigint): bigint {
  return min + modulo(markBase + markOf(incarnation) - min, markModulus);
}

/** Returns the four digits that represent the incarnation in a mark. One in 10,000 incarnations has the same digits. */
export function markOf(incarnation: bigint): bigint {
  return modulo(incarnation, incarnationModulus);
}

/** Unlike `%`, this never returns a negative number. */
function modulo(value: bigint, divisor: bigint): bigint {
  return ((value % divisor) + divisor) % divisor;
}
