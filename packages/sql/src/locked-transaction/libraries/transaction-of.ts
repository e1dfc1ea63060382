/** The type of a callback's first parameter, in which a library passes its transaction. */
type Scoped<Scope> = Scope extends (trx: infer Transaction, ...rest: never[]) => unknown ? Transaction : unknown;

/**
 * The libraries that `lockedTransaction` accepts even though they have no `transaction(scope, options)` method: Kysely,
 * TypeORM, Sequelize, Prisma, MikroORM, Lucid, Slonik, postgres.js, and the pools of pg, mysql2 and mariadb.
 */
export type TransactionLibrary =
  | { readonly selectFrom: unknown; transaction(): unknown }
  | { readonly createQueryBuilder: unknown; readonly transaction: unknown }
  | { readonly getQueryInterface: unknown; readonly transaction: unknown }
  | { readonly knexRawQuery: unknown; readonly transaction: unknown }
  | { readonly maybeOneFirst: unknown; readonly transaction: unknown }
  | { readonly $transaction: unknown; readonly $connect: unknown }
  | { readonly transactional: unknown }
  | { readonly begin: unknown; readonly unsafe: unknown }
  | { readonly totalCount: number; readonly connect: unknown }
  | { getConnection(): Promise<unknown> };

/**
 * The transaction type that a library passes to the task of `lockedTransaction`. For an overloaded method, TypeScript
 * infers it from the last overload.
 */
export type TransactionOf<Library> = Library extends {
  readonly selectFrom: unknown;
  transaction(): { execute(scope: infer Scope): unknown };
}
  ? Scoped<Scope>
  : Library extends { readonly createQueryBuilder: unknown; transaction(level: never, scope: infer Scope): unknown }
    ? Scoped<Scope>
    : Library extends ({ readonly getQueryInterface: unknown } | { readonly knexRawQuery: unknown }) & {
          transaction(): Promise<infer Transaction>;
        }
      ? Transaction
      : Library extends { $transaction(scope: infer Scope): unknown }
        ? Scoped<Scope>
        : Library extends { readonly maybeOneFirst: unknown; transaction(scope: infer Scope): unknown }
          ? Scoped<Scope>
          : Library extends { transactional(scope: infer Scope): unknown }
            ? Scoped<Scope>
            : Library extends { begin(mode: string, scope: infer Scope): unknown }
              ? Scoped<Scope>
              : Library extends { getConnection(): Promise<infer Connection> }
                ? Connection
                : Library extends { connect(callback: (error: never, client: infer Client, done: never) => void): void }
                  ? NonNullable<Client>
                  : unknown;
