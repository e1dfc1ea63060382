import { monotonicNow, withDeadline } from "@dlock/core/adapter";
import type { LockTarget } from "./lock-primitive.js";
import type { SessionPool } from "./session-pool.js";
import { bindingsOf, defaultDeadline, type TokenTable } from "./token-table.js";

/** The share of an attempt's remaining time that a check may take on a busy server. */
const maxShareOfTime = 0.9;
/** An older reply does not show that the server is still reachable. */
const recentReplyMs = 1_000;

/**
 * Checks whether a lock is held, for attempts that got no session. A caller that times out on a full pool thus still
 * learns whether its key was taken.
 *
 * In a surge, many attempts ask at the same time. The checks run one after another, so that they do not take all
 * connections from the statements that issue tokens.
 */
export class HeldChecks {
  readonly #pool: SessionPool;
  readonly #tokens: TokenTable;
  readonly #query: string;
  #lastCheck: Promise<unknown> = Promise.resolve();

  constructor(pool: SessionPool, tokens: TokenTable, query: string) {
    this.#pool = pool;
    this.#tokens = tokens;
    this.#query = query;
  }

  /** Also resolves with false if the server is too busy to answer by `deadline`, which must not fail the call. */
  async isKnownHeld(target: LockTarget, deadline: number): Promise<boolean> {
    if (this.#pool.hasLock(target.id)) return true;
    const check = this.#lastCheck.then(() => monotonicNow() < deadline && this.#isHeld(target));
    this.#lastCheck = check.catch(() => {});
    return !(await this.#isDelayedByLoad(check, deadline)) && check;
  }

  /** Core takes an attempt that misses its deadline for an outage, which is only right if no session gets replies. */
  async #isDelayedByLoad(check: Promise<unknown>, deadline: number): Promise<boolean> {
    const startedAt = monotonicNow();
    const giveUpAt = startedAt + maxShareOfTime * (deadline - startedAt);
    try {
      await withDeadline(() => Promise.allSettled([check]), giveUpAt, Error, { background: true });
      return false;
    } catch {
      return this.#pool.hasReplySince(Math.max(startedAt, giveUpAt - recentReplyMs));
    }
  }

  async #isHeld(target: LockTarget): Promise<boolean> {
    const { rows } = await this.#tokens.query(this.#query, bindingsOf(target), defaultDeadline());
    return rows.length > 0;
  }
}
