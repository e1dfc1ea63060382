import { checkNestingAllowed } from "../nesting.js";
import { watchEvents } from "./commit-hooks.js";
import { asKnexTransaction } from "./knex.js";
import { kysely } from "./kysely.js";
import { hasMethods, type Library, type Scope } from "./library.js";

interface EntityManager {
  isInTransaction(): boolean;
  transactional(scope: Scope, options: object): Promise<void>;
  getTransactionContext(): unknown;
  getEventManager(): object;
  flush(): Promise<void>;
}

export const mikroOrm: Library = {
  asDatabase(em, options: { readonly propagation?: string } = {}) {
    if (!hasMethods<EntityManager>(em, "transactional", "isInTransaction")) return undefined;
    return {
      begin(scope) {
        if (em.isInTransaction() && options.propagation !== "requires_new") checkNestingAllowed();
        // Without `clear`, the identity map would give the task stale entities from before the lock was acquired.
        return em.transactional(scope, { clear: true, ...options });
      },
    };
  },

  asTransaction(em) {
    if (!hasMethods<EntityManager>(em, "getTransactionContext", "getEventManager", "flush")) return undefined;
    // Version 6 uses a knex transaction. Version 7 uses one of Kysely, to which it adds the name of a savepoint.
    const context = Object(em.getTransactionContext()) as object;
    const inner = asKnexTransaction(context) ?? kysely.asTransaction?.(context);
    // Forked entity managers can share an event manager, so ignore the events of other transactions.
    const isOwn = (args: unknown): boolean => Reflect.get(Object(args) as object, "transaction") === context;
    return {
      isSavepoint: "savepointName" in context || inner?.isSavepoint,
      isPostgres: inner?.isPostgres,
      isOpen: inner?.isOpen,
      flush: () => em.flush(),
      watchCommit: () => watchEvents(em.getEventManager(), "dispatchEvent", isOwn),
    };
  },
};
