import { promisify } from "node:util";
import { LockConfigError } from "@dlock/core";

/** A knex instance. The type lists only the members that dlock uses, so it fits every supported version. */
export interface KnexLike {
  /** knex's dialect object, from which dlock takes the driver and the connection settings. */
  readonly client: unknown;
  /** True for a transaction. A provider rejects one, because a rollback would undo locks. */
  readonly isTransaction?: boolean | undefined;
}

/**
 * The parts that dlock uses of the `client` of a knex instance or transaction. knex declares them in its types for
 * third-party dialects but does not document them. They were verified in 3.1.0 to 3.3.0, and
 * `test/server/driver-internals.test.ts` fails if a version changes them.
 */
export interface KnexClient {
  /** The driver's package name. */
  readonly driverName?: string | undefined;
  /** The loaded driver module. */
  readonly driver?: unknown;
  readonly dialect?: unknown;
  readonly config: {
    readonly connection?: unknown;
    readonly searchPath?: unknown;
    readonly pool?: { readonly afterCreate?: unknown; readonly max?: number } | undefined;
  };
  /** The settings for the pool's next connection. Does not apply if `config.connection` is a function. */
  readonly connectionSettings?: { readonly flags?: unknown } | null | undefined;
  /** Opens a connection outside the pool. */
  acquireRawConnection(): Promise<unknown>;
  destroyRawConnection(connection: unknown): Promise<unknown>;
  /** On a transaction's client, resolves with the transaction's connection. Rejects once the transaction has ended. */
  acquireConnection(): Promise<unknown>;
  /** Resolves with the driver's raw response. Unlike query builder results, it is never post-processed by knex. */
  query(
    connection: unknown,
    statement: { readonly sql: string; readonly bindings: readonly unknown[] },
  ): Promise<{ readonly response?: unknown }>;
}

/** Returns the pool's `afterCreate` hook as an async function, or `undefined` if the pool has no such hook. */
export function afterCreateOf({ config }: KnexClient): ((connection: unknown) => Promise<unknown>) | undefined {
  const afterCreate = config.pool?.afterCreate;
  return typeof afterCreate === "function"
    ? promisify(afterCreate as (connection: unknown, done: () => void) => void)
    : undefined;
}

/** Throws `LockConfigError` if the user passed a transaction where a provider needs a knex instance. */
export function checkNoTransaction(knex: KnexLike): void {
  if (knex.isTransaction) {
    const accepted = "the knex instance that started it: a rollback would undo locks";
    const message =
      "A provider cannot use a knex transaction, because a rollback would undo locks. Pass the knex instance instead.";
    throw new LockConfigError({ field: "knex", value: "a transaction", accepted, message });
  }
}
