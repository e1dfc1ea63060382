/** A loaded library that keeps the current transaction in the async context, as `@Transactional()` needs. */
export interface AmbientLibrary {
  readonly name: string;
  isInTransaction(): boolean;
}

/** The members below are undocumented, so the tests of the NestJS package check them against the real libraries. */
interface NestjsCls {
  readonly TransactionHost: {
    /** Has one host for each connection. */
    readonly _instanceMap: ReadonlyMap<symbol, { isTransactionActive(): boolean; readonly tx: unknown }>;
  };
}

interface TypeormTransactional {
  readonly storage: {
    /** The values are in `store` with AsyncLocalStorage, and in `context` with cls-hooked. */
    readonly driver?: {
      readonly store?: { readonly storage?: ReadonlyMap<string, unknown> };
      readonly context?: { readonly active?: object | null };
      get(key: string): unknown;
    };
  };
}

const knownLibraries = [
  {
    name: "@nestjs-cls/transactional",
    file: /@nestjs-cls[\\/]transactional[\\/].*[\\/]transaction-host\.js$/,
    transactionsOf: nestjsClsTransactions,
  },
  {
    name: "typeorm-transactional",
    file: /typeorm-transactional[\\/]dist[\\/]storage[\\/]index\.js$/,
    transactionsOf: typeormTransactions,
  },
];

/**
 * Finds the libraries in Node's module cache. An import could resolve to another copy than the application's, and would
 * load a library that is installed but unused.
 */
export function findAmbientLibraries(): readonly AmbientLibrary[] {
  const cache = moduleCache();
  const paths = Object.keys(cache);
  return knownLibraries.flatMap(({ name, file, transactionsOf }) =>
    paths
      .filter((path) => file.test(path))
      .map((path) => ({
        name,
        isInTransaction() {
          try {
            return transactionsOf(cache[path]?.exports as never).some(isOpen);
          } catch {
            // Another version may have other internals, which must not make a release fail.
            return false;
          }
        },
      })),
  );
}

function moduleCache(): Readonly<Record<string, { readonly exports: unknown } | undefined>> {
  try {
    return process.getBuiltinModule("node:module").createRequire(process.execPath).cache ?? {};
  } catch {
    // Not every runtime has CommonJS modules.
    return {};
  }
}

function nestjsClsTransactions({ TransactionHost }: NestjsCls): readonly unknown[] {
  return [...TransactionHost._instanceMap.values()].filter((host) => host.isTransactionActive()).map(({ tx }) => tx);
}

function typeormTransactions({ storage: { driver } }: TypeormTransactional): readonly unknown[] {
  if (driver === undefined) return [];
  const keys = [...(driver.store?.storage?.keys() ?? [])];
  // A context of cls-hooked inherits from the enclosing one, so `Object.keys` would miss values.
  for (const key in driver.context?.active) keys.push(key);
  return keys.filter((key) => key.startsWith("@transactional/data-source/")).map((key) => driver.get(key));
}

/** Background work can inherit a transaction that has ended since. TypeORM's entity manager shows that. */
function isOpen(transaction: unknown): boolean {
  if (!transaction) return false;
  const { queryRunner } = transaction as { readonly queryRunner?: { readonly isTransactionActive?: boolean } };
  return queryRunner?.isTransactionActive !== false;
}
