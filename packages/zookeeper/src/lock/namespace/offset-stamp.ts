/**
 * The last five decimal digits of a token offset are its stamp: a 1, followed by the last four digits of a server
 * incarnation's id. The stamp shows that the offset has already been raised since the servers last restarted.
 */
const [stampBase, incarnationModulus, stampModulus] = [10_000n, 10_000n, 100_000n];

/** Returns the incarnation digits in the offset's stamp, or `undefined` if the offset has no stamp. */
export function stampedIncarnation(offset: bigint): bigint | undefined {
  const stamp = modulo(offset, stampModulus) - stampBase;
  return stamp >= 0n && stamp < incarnationModulus ? stamp : undefined;
}

/** Returns the smallest offset that is at least `min` and carries the incarnation's stamp. */
export function stampedOffset(min: bigint, incarnation: bigint): bigint {
  return min + modulo(stampBase + stampOf(incarnation) - min, stampModulus);
}

/** Returns the four digits of the incarnation in a stamp. One in 10,000 incarnations has the same digits. */
export function stampOf(incarnation: bigint): bigint {
  return modulo(incarnation, incarnationModulus);
}

/** Unlike `%`, this never returns a negative number. */
function modulo(value: bigint, divisor: bigint): bigint {
  return ((value % divisor) + divisor) % divisor;
}
