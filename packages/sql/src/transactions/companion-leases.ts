import { settingsOf } from "../config/options.js";
import { TableLocation } from "../client/database/table-location.js";
import { Connector } from "../client/connector.js";
import { knexFileSource } from "../families/sqlite/file-source.js";
import { sqliteSchema } from "../families/sqlite/schema-name.js";
import { openFile } from "../lock/version/file-strategy.js";
import { LeaseProvider } from "../lock/version/lease-provider.js";
import { openVersion } from "../lock/version/version-strategy.js";
import type { TransactionWait } from "./lock-attempts.js";
import { resourceName, type SharedResource, shareResource } from "./shared-resource.js";
import type { TransactionRunner } from "./transaction-runner.js";

/** Leases beside a transaction, on connections that begin as those of its knex do, without the settings of the transaction. */
export interface CompanionLeases {
  readonly provider: LeaseProvider;
  /** Resolves with the schema of the table when the table is there; with a key, the table is asked for even if it was there. `deadline`: monotonic ms. */
  locate(deadline: number, key?: string): Promise<string>;
  close(): Promise<void>;
}

/** Returns leases in the database of a transaction, which all its transactions share. */
export function shareLeases(trx: TransactionRunner, wait: TransactionWait): SharedResource<CompanionLeases> {
  return shareResource(trx, resourceName("version", wait), () => openLeases(trx, wait));
}

/** Those of a provider that the caller handed in stay open. */
function openLeases(trx: TransactionRunner, { table, schema }: TransactionWait): CompanionLeases {
  if (trx.server === undefined) {
    const provider = openFile(knexFileSource(trx), { table, schema });
    return { provider, locate: async () => sqliteSchema, close: () => provider.close() };
  }
  const { source, locks } = trx;
  const settings = settingsOf({ table, schema });
  const location = locks?.location ?? new TableLocation(source, settings);
  const lent = locks?.provider instanceof LeaseProvider ? locks.provider : undefined;
  const provider = lent ?? openVersion({ ...settings, connector: new Connector(source), location });
  const locate = async (deadline: number, key?: string) => {
    await provider.prepare(deadline);
    if (key !== undefined) await provider.last(key, deadline);
    return location.schema;
  };
  return { provider, locate, close: async () => (lent ? undefined : provider.close()) };
}
