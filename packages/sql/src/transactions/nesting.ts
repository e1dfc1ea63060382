import { LockConfigError } from "@dlock/core";
import type { ApplicationTransaction } from "./executors/knex.js";
import { outermostOf } from "./executors/knex-outermost.js";

/** What a library knows about the transaction that it passed to the scope. */
interface Nesting {
  readonly isSavepoint: boolean;
  /** Returns true only if the transaction is definitely still open. */
  isOpen(): boolean;
}

/** Where Prisma 7 keeps the transaction and its open savepoints. */
const prismaScope = Symbol.for("prisma.client.transaction.scope_context");

/** Most of these members are undocumented, so tests check each one against the real library. */
interface KnownTransaction {
  /** TypeORM */
  readonly queryRunner?: { readonly transactionDepth?: number; readonly isTransactionActive?: boolean };
  /** Sequelize */
  readonly sequelize?: unknown;
  readonly afterCommit?: unknown;
  readonly parent?: unknown;
  readonly finished?: string;
  /** MikroORM */
  getTransactionContext?(): unknown;
  /** knex */
  readonly executionPromise?: unknown;
  /** Drizzle */
  readonly nestedIndex?: number;
  readonly [prismaScope]?: { readonly scopeState?: { readonly stack?: readonly unknown[] } };
}

/**
 * Reads the nesting state from the library's own transaction object. This works on every server and through any
 * wrapper.
 */
export function nestingOf(value: unknown): Nesting {
  const trx = Object(value) as KnownTransaction;
  const { queryRunner, [prismaScope]: scope } = trx;
  if (scope !== undefined) {
    const depth = (): number => scope.scopeState?.stack?.length ?? 0;
    return { isSavepoint: depth() > 1, isOpen: () => depth() > 0 };
  }
  if (queryRunner) {
    const isSavepoint = (queryRunner.transactionDepth ?? 0) > 1;
    return { isSavepoint, isOpen: () => queryRunner.isTransactionActive === true };
  }
  if (trx.sequelize && trx.afterCommit) return { isSavepoint: Boolean(trx.parent), isOpen: () => !trx.finished };
  if (typeof trx.getTransactionContext === "function") return nestingOf(trx.getTransactionContext());
  if (trx.executionPromise !== undefined) {
    const knex = value as ApplicationTransaction;
    return { isSavepoint: outermostOf(knex).transaction !== knex.client, isOpen: () => !knex.isCompleted() };
  }
  return { isSavepoint: (trx.nestedIndex ?? 0) > 0, isOpen: () => false };
}

/** Creates the error for a transaction that is nested inside another one. */
export function nestedTransactionError(): LockConfigError {
  const accepted = "the database or pool that the transaction belongs to";
  const message =
    "lockedTransaction cannot run inside an open transaction: a savepoint commits nothing, so the lock would be released before the COMMIT. Call lockedTransaction outside the transaction, or lockInTransaction inside it.";
  return new LockConfigError("database", "a transaction", accepted, undefined, undefined, message);
}
