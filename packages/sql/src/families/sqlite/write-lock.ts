import { LockBackendError, LockConfigError } from "@dlock/core";
import { monotonicNow, delay } from "@dlock/core/adapter";
import { hasAnyCode } from "../transport/error-code.js";
import { isBusy } from "./failure.js";
import type { Connection } from "./file-source.js";
import { sqliteRows } from "./rows.js";

/**
 * Acquires SQLite's write lock for a transaction by running a no-op write, retrying with exponential backoff. It uses
 * `exec` because, with libsql, a prepared statement that hits a locked database breaks the statements after it.
 *
 * Rejects if other connections keep the write lock until the monotonic `deadline`. Rejects with `LockConfigError` if
 * another connection has written since the transaction first read.
 */
export async function takeWriteLock(connection: Connection, table: string, deadline: number): Promise<void> {
  for (let backoffMs = 2; ; backoffMs = Math.min(backoffMs * 2, 50)) {
    try {
      connection.exec(`DELETE FROM ${table} WHERE 0`);
      return;
    } catch (error) {
      if (hasAnyCode(error, sqliteRows.conflicts)) {
        const accepted = "a transaction that takes its lock before it reads";
        const message =
          "SQLite does not let this transaction write, because another connection has written since its first read. Acquire the lock before the transaction reads.";
        throw new LockConfigError({ field: "trx", value: "a snapshot", accepted, cause: error, message });
      }
      if (!isBusy(error)) throw error;
      if (monotonicNow() >= deadline) {
        const message = "another connection kept the database locked";
        throw new LockBackendError(message, { retryable: true, noEffect: true, cause: error });
      }
      await delay(backoffMs * (0.5 + Math.random() / 2), { background: false });
    }
  }
}
