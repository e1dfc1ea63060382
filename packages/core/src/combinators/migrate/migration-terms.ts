import type { LockProvider } from "../../contract/provider.js";

/** One value for each of the two backends. */
export type Pair<Value> = readonly [Value, Value];

/** The state that all claims of one migration share. */
export interface MigrationState {
  /** The two backends, in locking order. */
  readonly sides: Pair<LockProvider>;
  /**
   * True if a claim acquired the first backend and then could not reach the second. Claims then probe the second
   * backend first.
   */
  isSecondDown: boolean;
  /** True if both backends support `raise`. */
  readonly raisesTokens: boolean;
}
