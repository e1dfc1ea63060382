import type { LockProvider } from "../../contract/provider.js";

/** One value for each of the two backends. */
export type Pair<Value> = readonly [Value, Value];

/** What all claims of a migration have in common. */
export interface MigrationTerms {
  readonly sides: Pair<LockProvider>;
  /** True if the first was taken in vain, because the second could not be reached. */
  secondFailed: boolean;
  /** True if both backends can raise their tokens. */
  readonly raisesTokens: boolean;
}
