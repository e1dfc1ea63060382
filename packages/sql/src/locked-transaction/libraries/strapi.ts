import { knex } from "./knex.js";
import type { Transaction } from "./library.js";

/** Strapi's `db` is a wrapper that passes `{ trx, commit, rollback, … }`, where `trx` is a knex transaction. */
export function asStrapiTransaction({ trx }: { readonly trx?: unknown }): Transaction | undefined {
  const inner = knex.asTransaction?.(Object(trx) as object);
  if (inner === undefined) return undefined;
  return {
    ...inner,
    // Strapi lets a task call `rollback` and still return a result.
    checkCommittable: async (key) => (inner.isOpen?.() ? inner.checkCommittable?.(key) : undefined),
  };
}
