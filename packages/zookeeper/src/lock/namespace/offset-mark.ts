/**
 * The last five decimal digits of a token offset are its mark: a 1, followed by the last four digits of a server
 * incarnation's id. The mark shows that the offset has already been raised since the servers last restarted.
 */
const [first, starts, digits] = [10_000n, 10_000n, 100_000n];

/** Returns the incarnation digits in the offset's mark, or `undefined` if the offset has no mark. */
export function startIn(offset: bigint): bigint | undefined {
  const mark = modulo(offset, digits) - first;
  return mark >= 0n && mark < starts ? mark : undefined;
}

/** Returns the smallest offset that is at least `min` and carries the incarnation's mark. */
export function markedOffset(least: bigint, start: bigint): bigint {
  return least + modulo(first + markOf(start) - least, digits);
}

/** Returns the four digits that represent the incarnation in a mark. One in 10,000 incarnations has the same digits. */
export function markOf(start: bigint): bigint {
  return modulo(start, starts);
}

/** Unlike `%`, this never returns a negative number. */
function modulo(value: bigint, by: bigint): bigint {
  return ((value % by) + by) % by;
}
