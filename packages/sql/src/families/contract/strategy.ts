/** The values of the `strategy` option. */
export const strategyNames = ["version", "for-update", "advisory"] as const;
/**
 * How the database enforces mutual exclusion: with a lease stored in a row (`version`), a row lock (`for-update`), or
 * an advisory lock (`advisory`).
 */
export type Strategy = (typeof strategyNames)[number];
