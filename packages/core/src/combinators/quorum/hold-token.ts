import type { FencingToken } from "../../contract/fencing-token.js";

/** One second, for tokens that follow a clock in microseconds. */
const maxSpread = 1_000_000n;

/**
 * Returns, in ascending order, those of the members' tokens that can serve as the token of their hold. Each is the
 * largest of some majority. That majority shares a member with the one that stored the previous hold's token, so the
 * candidate is larger than that. Of fewer than `needed` tokens, returns the largest.
 */
export function candidateTokens(tokens: readonly FencingToken[], needed: number): readonly FencingToken[] {
  return tokens.toSorted((a, b) => (a < b ? -1 : 1)).slice(Math.min(needed, tokens.length) - 1);
}

/**
 * Picks a hold's token from those of its members. It prefers the smallest candidate. A distant member's later token
 * does not change that one, so `inspect` finds it too. And if all of an odd number of members have voted, it is the
 * median, which a majority has reached without a `raise`.
 *
 * Tokens that lie far apart suggest a lost counter or a wrong clock. The largest may then be the only one that is above
 * the previous hold's.
 */
export function holdToken(tokens: readonly FencingToken[], needed: number): FencingToken {
  const candidates = candidateTokens(tokens, needed);
  const [smallest = 0n, largest = 0n] = [candidates[0], candidates.at(-1)];
  return tokens.every((token) => largest - token < maxSpread) ? smallest : largest;
}
