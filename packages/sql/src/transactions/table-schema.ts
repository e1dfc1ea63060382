import { LockBackendError, LockConfigError } from "@dlock/core";
import { delay } from "@dlock/core/adapter";
import { bound } from "../client/database/bound-statement.js";
import { settingsOf } from "../config/options.js";
import type { Ask } from "../families/contract/table-place.js";
import { putSchema } from "../families/tables/schema-prefix.js";
import { isOver, type TransactionWait } from "./lock-attempts.js";
import { resourceName, type SharedResource } from "./shared-resource.js";
import type { TransactionRunner } from "./transaction-runner.js";

/** ms that a connection beside the transaction has to find the table: it may get none while the application has all in transactions. */
const patience = 200;
/** ms that it has to create the table; up to twice that, so that not all transactions give up at the same moment. */
const creation = 4_000;

/** Connections beside transactions, which find a table and create it if it is missing. */
interface TableFinder {
  /** Resolves with the schema of the table, which is there. `deadline`: monotonic ms. */
  locate(deadline: number, key: string): Promise<string>;
}

/** The schemas that are known, by what all transactions on a database have in common, then by the names of the tables. */
const known = new WeakMap<object, Map<string, string>>();

/** Resolves with the schema of the table that the transaction is to lock a row of. `deadline`: monotonic ms. */
export async function findSchema(
  trx: TransactionRunner,
  wait: TransactionWait,
  table: string,
  share: () => SharedResource<TableFinder>,
  deadline: number,
): Promise<string> {
  const schemas = known.get(trx.home) ?? new Map<string, string>();
  known.set(trx.home, schemas);
  const name = resourceName(table, wait);
  let schema = schemas.get(name);
  if (schema === undefined) {
    const { value: finder, release } = share();
    const finding = finder.locate(deadline, wait.key).finally(release);
    // Nobody may be waiting for it any more.
    finding.then((found) => schemas.set(name, found)).catch(() => {});
    schema = await orFromCatalog(trx, wait, table, finding, deadline);
  }
  try {
    await trx.checkRights(schema, table, wait.key);
    return schema;
  } catch (error) {
    schemas.delete(name);
    throw error;
  }
}

/** Resolves with the schema that is being found where a provider would find it, and looks into the catalog if that takes too long. */
async function orFromCatalog(
  trx: TransactionRunner,
  wait: TransactionWait,
  table: string,
  finding: Promise<string>,
  deadline: number,
): Promise<string> {
  if (!(await takesLongerThan(patience, finding))) return finding;
  const schema = isOver(wait, deadline) ? undefined : await onlySchema(trx, wait, table);
  if (schema !== undefined) return schema;
  if (!(await takesLongerThan(creation * (1 + Math.random()), finding)) || isOver(wait, deadline)) return finding;
  const message = `the table ${table} is not known yet, and nobody answers beside the transaction, as when transactions have all connections of a pooler: call provider.createSchema() when the application starts`;
  throw new LockBackendError(message, { key: wait.key, noEffect: true });
}

/** Resolves with false when the promise settles within `ms`. */
async function takesLongerThan(ms: number, promise: Promise<unknown>): Promise<boolean> {
  const settled = new AbortController();
  const end = () => settled.abort();
  promise.then(end, end);
  await delay(ms, { background: true, signal: settled.signal });
  return !settled.signal.aborted;
}

/** Resolves with the schema of the only table of that name. With several, it depends on the provider which one is meant. */
async function onlySchema(trx: TransactionRunner, wait: TransactionWait, table: string): Promise<string | undefined> {
  const { family } = trx;
  const rows = await trx.rows(family.own?.tables ?? "", [table]);
  const names = rows.map(({ name }) => String(name)).filter((name) => [name, undefined].includes(wait.schema));
  const [only] = names;
  const leases = trx.server?.leases(wait.table);
  if (only === undefined || names.length > 1 || leases === undefined) return undefined;
  // The table of another strategy may be all that the role may use.
  const mayRead = trx.checkRights(only, wait.table, wait.key).then(() => true);
  if (!(await mayRead.catch(() => false))) return undefined;
  if (!(await isFoundByProvider(trx, wait, only))) return undefined;
  const [mark] = await trx.rows(putSchema(leases.look, family.quote(only)), []);
  return Number(mark?.["layout"]) === leases.layout ? only : undefined;
}

/**
 * Applies the rules of a provider to the search path, on the connection of the transaction. Rejects with the provider's `LockConfigError` for a path
 * that does not lead to the table.
 */
async function isFoundByProvider(trx: TransactionRunner, wait: TransactionWait, schema: string): Promise<boolean> {
  const { family, searchPath, prepare } = trx.source;
  const ask: Ask = (sql, bindings) => {
    const { text, values } = bound(family, sql, bindings, "");
    return trx.rows(text, values);
  };
  const { emit } = trx.locks?.settings ?? settingsOf({});
  const search = { table: wait.table, named: wait.schema, known: undefined, searchPath, isBorrowed: true, emit, ask };
  const leadsThere = async (hasOwnPath: boolean) =>
    (await family.locate({ ...search, hasOwnPath, run: (sql) => trx.count(sql) })).schema === schema;
  if (prepare === undefined) return leadsThere(false);
  // The provider uses the path that `prepare` sets, unless it finds a pooler. Only the provider can decide if the two paths differ.
  try {
    return (await leadsThere(false)) && (await leadsThere(true));
  } catch (error) {
    if (error instanceof LockConfigError) return false;
    throw error;
  }
}
