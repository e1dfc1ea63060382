/** The first parameter of a callback, which a library calls with its transaction. */
type Scoped<Scope> = Scope extends (trx: infer Transaction, ...rest: never[]) => unknown ? Transaction : unknown;

/** A library that `lockedTransaction` takes although it has no `transaction(scope, options)`. */
export type TransactionLibrary =
  | { readonly selectFrom: unknown; transaction(): unknown }
  | { readonly createQueryBuilder: unknown; readonly transaction: unknown }
  | { readonly getQueryInterface: unknown; readonly transaction: unknown }
  | { readonly $transaction: unknown; readonly $connect: unknown }
  | { readonly transactional: unknown }
  | { readonly begin: unknown; readonly unsafe: unknown }
  | { readonly totalCount: number; readonly connect: unknown }
  | { getConnection(): Promise<unknown> };

/** What the task of `lockedTransaction` gets from a library. Where a method has overloads, TypeScript infers from the last one. */
export type TransactionOf<Library> = Library extends {
  readonly selectFrom: unknown;
  transaction(): { execute(scope: infer Scope): unknown };
}
  ? Scoped<Scope>
  : Library extends { readonly createQueryBuilder: unknown; transaction(level: never, scope: infer Scope): unknown }
    ? Scoped<Scope>
    : Library extends { readonly getQueryInterface: unknown; transaction(): Promise<infer Transaction> }
      ? Transaction
      : Library extends { $transaction(scope: infer Scope): unknown }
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
