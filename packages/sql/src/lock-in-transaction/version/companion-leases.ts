import type { SweepRest } from "../../lock/leases/sweep.js";
import { resolveSettings } from "../../config/options.js";
import { TableLocation } from "../../client/database/table-location.js";
import { Connector } from "../../client/connector.js";
import { knexFileSource } from "../../families/sqlite/file-source.js";
import { sqliteSchema } from "../../families/sqlite/schema-name.js";
import { openFile } from "../../lock/version/file-strategy.js";
import { LeaseProvider } from "../../lock/version/lease-provider.js";
import { openVersion } from "../../lock/version/version-strategy.js";
import type { TransactionWait } from "../steps/lock-attempts.js";
import { resourceName, type SharedResource, shareResource } from "../steps/shared-resource.js";
import type { TransactionRunner } from "../../executors/transaction-runner.js";
import { databaseState } from "../steps/state.js";

/**
 * Leases on separate ("companion") connections next to a transaction. These connections are configured like the
 * application's, but have none of the transaction's settings.
 */
export interface CompanionLeases {
  readonly provider: LeaseProvider;
  /** The running `isRolledBack` call of each key. */
  readonly rollbackWatches: Map<string, AbortController>;
  /**
   * Makes sure that the table exists, and resolves with its schema. With a key, it queries the table even if it was
   * already known to exist.
   */
  locate(deadline: number, key?: string): Promise<string>;
  close(): Promise<void>;
}

/** Returns the companion leases for the transaction's database. All transactions on that database share them. */
export function shareLeases(trx: TransactionRunner, wait: TransactionWait): SharedResource<CompanionLeases> {
  return shareResource(trx, resourceName("version", wait), (rest) => openLeases(trx, wait, rest));
}

const directLocksPerSweep = 100;

/** Counts a lock that a transaction took without a companion, and periodically starts a sweep on one. */
export function recordDirectLock(trx: TransactionRunner, wait: TransactionWait): void {
  const counts = databaseState(trx).directLockCounts;
  const name = resourceName("version", wait);
  const count = (counts.get(name) ?? 0) + 1;
  counts.set(name, count);
  if (count % directLocksPerSweep !== 0) return;
  const { value, release } = shareLeases(trx, wait);
  void value.provider.sweep.run().then(release);
}

/** Reuses the provider that the caller passed in, if possible. That provider is never closed here. */
function openLeases(trx: TransactionRunner, { table, schema }: TransactionWait, rest: SweepRest): CompanionLeases {
  if (trx.server === undefined) {
    const provider = openFile(knexFileSource(trx), { table, schema });
    provider.sweep.rest = rest;
    return { provider, rollbackWatches: new Map(), locate: async () => sqliteSchema, close: () => provider.close() };
  }
  const { source, locks } = trx;
  const settings = resolveSettings({ table, schema });
  const location = locks?.location ?? new TableLocation(source, settings);
  const callerProvider = locks?.provider instanceof LeaseProvider ? locks.provider : undefined;
  const provider =
    callerProvider ??
    openVersion({ ...settings, connector: new Connector(source, undefined, undefined, location), location });
  if (callerProvider === undefined) provider.sweep.rest = rest;
  const locate = async (deadline: number, key?: string) => {
    await provider.prepare(deadline);
    if (key !== undefined) await provider.lastAcquisition(key, deadline);
    return location.schema;
  };
  return {
    provider,
    rollbackWatches: new Map(),
    locate,
    close: async () => (callerProvider ? undefined : provider.close()),
  };
}
