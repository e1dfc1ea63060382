import { type ClaimRequest, delay, monotonicNow } from "@dlock/core/adapter";
import type { Bindings } from "../../families/contract/database.js";
import type { RunStatement, TakeBindings, Precedence } from "../../families/contract/statements/leases.js";
import { corruptRow } from "../../families/tables/corrupt-row.js";
import { checkLimit } from "./holder-group.js";
import type { BatchOperation } from "./lease-batch.js";
import type { AcquireResult } from "./hold-table.js";
import type { PreparedTable } from "./prepared-table.js";

/** The delay before a holder retries when its own row is locked. */
const lockedRowDelayMs = 20;

/** One attempt to acquire an exclusive lease. */
export interface Attempt {
  readonly request: ClaimRequest;
  readonly precedence: Precedence;
  readonly isFirstTry: boolean;
}

/** Creates the operation that acquires exclusive leases, singly or in a batch. */
export function acquireOperation(table: PreparedTable): BatchOperation<Attempt, AcquireResult> {
  const { statements } = table;
  const bindingsOf = (
    { request: { key, id, owner, ttl }, precedence }: Attempt,
    deadline: number,
  ): TakeBindings & Bindings => ({
    key: statements.stored(key),
    claim: id,
    owner,
    ttl: Math.ceil(ttl),
    precedence,
    deadline,
  });

  async function take(run: RunStatement, attempt: Attempt, localDeadline: number): Promise<AcquireResult> {
    const [sentAt, deadline] = [monotonicNow(), table.clock.at(localDeadline)];
    const { token, clock, holder, corrupt, isOld } = await statements.take(run, bindingsOf(attempt, deadline));
    if (clock !== undefined) table.clock.learn(clock, sentAt);
    if (token !== undefined) return { token };
    // The deadline had passed on the server's clock, which either jumped forward or was poorly estimated. Resend until
    // the deadline has passed on the local clock too.
    if (clock !== undefined && clock >= deadline) return take(run, attempt, localDeadline);
    if (corrupt !== undefined) throw corruptRow(table.name, attempt.request.key, corrupt);
    if (holder === attempt.request.id) {
      // This claim already holds the lease, but its row was skipped because another statement has it locked. Reporting
      // the lock as unavailable would be wrong.
      await delay(lockedRowDelayMs, { background: false });
      return take(run, attempt, localDeadline);
    }
    if (holder !== undefined) checkLimit(attempt.request, holder);
    return { token, holder, isOld };
  }

  async function takeAll(run: RunStatement, attempts: readonly Attempt[], localDeadline: number) {
    const deadline = table.clock.at(localDeadline);
    const leases = attempts.map((attempt) => bindingsOf(attempt, deadline));
    const tokens = await statements.takeAll?.(run, leases);
    return leases.map(({ claim }) => (tokens?.has(claim) ? { token: tokens.get(claim) } : undefined));
  }

  return {
    runOne: (attempt, limits) => table.use(limits, (run) => take(run, attempt, limits.deadline)),
    canBatch: ({ isFirstTry }) => isFirstTry || !statements.batchesOnlyFirstTries,
    runAll:
      statements.takeAll && ((attempts, limits) => table.use(limits, (run) => takeAll(run, attempts, limits.deadline))),
  };
}
