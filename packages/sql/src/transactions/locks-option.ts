import { LockConfigError, type Locks } from "@dlock/core";
import { resolveKey } from "@dlock/core/adapter";
import { type ServerProvider, serverProviderOf } from "../lock/sql-provider.js";
import type { SqlProvider } from "../lock/strategy/sql-provider.js";
import { LeaseProvider } from "../lock/version/lease-provider.js";

/** The full key, and either the provider on a server or the table in an SQLite file. */
interface ResolvedLock {
  readonly fullKey: string;
  readonly parts?: ServerProvider;
  readonly fileTable?: string;
}

/** Resolves the `locks` option of `lockInTransaction`. Throws `LockConfigError` unless one SQL database has the key. */
export function resolveLocksOption(locks: Locks | SqlProvider | undefined, key: string): ResolvedLock {
  if (locks === undefined) return { fullKey: key };
  const target = isLocks(locks) ? resolveKey(locks, key) : undefined;
  const fullKey = target?.key ?? key;
  const parts = serverProviderOf(target?.provider ?? locks);
  if (parts !== undefined) return { fullKey, parts };
  if (target?.provider instanceof LeaseProvider) return { fullKey, fileTable: target.provider.table };
  const accepted =
    'the result of createLocks() if it keeps this key in one SQL database, or the provider that sqlProvider() returned for a server. For an SQLite file, pass the "table" option instead of its provider. With any other backend, a quorum or a migration, use lockedTransaction';
  throw new LockConfigError("locks", locks, accepted);
}

function isLocks(value: unknown): value is Locks {
  return typeof (value as Partial<Locks> | null)?.tryAcquire === "function";
}
