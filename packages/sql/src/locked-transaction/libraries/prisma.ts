import { checkFields } from "@dlock/core/adapter";
import { type PrismaLike, prismaExecutor } from "../../executors/prisma.js";
import { hasMethods, type Library, type Scope } from "./library.js";
import { beginSavepoint, nestedDatabase } from "./savepoint.js";

/** Where Prisma 7 keeps the transaction and its open savepoints. */
const scopeKey = Symbol.for("prisma.client.transaction.scope_context");

interface Client {
  $transaction(scope: Scope, options?: object): Promise<void>;
}

interface TransactionClient extends PrismaLike {
  readonly [scopeKey]?: { readonly scopeState?: { readonly stack?: readonly unknown[] } };
}

export const prisma: Library = {
  asDatabase(db, options) {
    if (hasMethods<Client>(db, "$transaction", "$connect")) {
      checkFields("transaction", options ?? {}, ["isolationLevel", "maxWait", "timeout"]);
      return { begin: (scope) => db.$transaction(scope, options) };
    }
    if (!hasMethods<TransactionClient>(db, "$queryRawUnsafe")) return undefined;
    if (hasMethods<Client>(db, "$transaction")) return nestedDatabase((scope) => db.$transaction(scope));
    return nestedDatabase(beginSavepoint(db, (sql) => db.$queryRawUnsafe(sql)));
  },

  asTransaction(trx) {
    if (!hasMethods<TransactionClient>(trx, "$queryRawUnsafe")) return undefined;
    // The dialect is arbitrary, because `lockedTransaction` never reads it.
    const statements = prismaExecutor(trx, "mysql");
    const scope = trx[scopeKey];
    if (scope === undefined) return { statements };
    const depth = (): number => scope.scopeState?.stack?.length ?? 0;
    return { statements, isSavepoint: depth() > 1, isOpen: () => depth() > 0 };
  },
};
