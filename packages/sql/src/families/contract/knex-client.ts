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
