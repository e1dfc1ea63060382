import { promisify } from "node:util";
import { LockConfigError } from "@dlock/core";

/** A knex instance, with only what is used here: any copy of knex 0.95 or later will do. */
export interface KnexLike {
  readonly client: unknown;
  readonly isTransaction?: boolean | undefined;
}

/**
 * The client of a knex, or of a transaction in it, by what is used of it here. knex has it in its types, for dialects of third parties, and
 * does not document it. Seen in 0.95.0 to 3.3.0; `test/server/driver-insides.test.ts` tells when a version changes it.
 */
export interface KnexClient {
  /** The package of the driver. */
  readonly driverName?: string | undefined;
  /** The module of the driver. */
  readonly driver?: unknown;
  readonly dialect?: unknown;
  readonly config: {
    readonly connection?: unknown;
    readonly searchPath?: unknown;
    readonly pool?: { readonly afterCreate?: unknown; readonly max?: number } | undefined;
  };
  /** The settings for the next connection of its pool, unless `config.connection` is a function. */
  readonly connectionSettings?: { readonly flags?: unknown } | null | undefined;
  /** Opens a connection beside the pool. */
  acquireRawConnection(): Promise<unknown>;
  destroyRawConnection(connection: unknown): Promise<unknown>;
  /** In a transaction: its only connection. Rejects after its end. */
  acquireConnection(): Promise<unknown>;
  /** Resolves with the answer as the driver left it: the knex may reshape only those that go through its query builder. */
  query(
    connection: unknown,
    statement: { readonly sql: string; readonly bindings: readonly unknown[] },
  ): Promise<{ readonly response?: unknown }>;
}

/** Returns what a knex does to each connection that its pool opens; `undefined`: nothing. */
export function afterCreateOf({ config }: KnexClient): ((connection: unknown) => Promise<unknown>) | undefined {
  const afterCreate = config.pool?.afterCreate;
  return typeof afterCreate === "function"
    ? promisify(afterCreate as (connection: unknown, done: () => void) => void)
    : undefined;
}

/** Throws `LockConfigError` for a transaction in place of the knex of a provider. */
export function checkNoTransaction(knex: KnexLike): void {
  if (knex.isTransaction) {
    throw new LockConfigError("knex", "a transaction", "the knex it belongs to: its rollback would undo locks");
  }
}
