import { realpathSync, type Stats } from "node:fs";
import { dirname, resolve } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { LockBackendError, LockClosedError, LockConfigError, type ProviderNotice } from "@dlock/core";
import { monotonicNow, delay } from "@dlock/core/adapter";
import type { Bindings, CallLimits, Database, Reply, Row } from "../contract/database.js";
import { isBusy, sqliteFailure } from "./failure.js";
import { Checkpoints } from "./checkpoints.js";
import { checkAccess } from "./file-access.js";
import type { Connection, FileSource, OpenFile } from "./file-source.js";
import { isSameFile, statsOf } from "./file.js";
import { isRead, PreparedStatements } from "./prepared-statements.js";

/** How long statements may run back to back before yielding to the event loop. */
const maxRunMs = 2;
/** No retry is due this close to the deadline, whose timer could fire first and hide that the database was busy. */
const timerMarginMs = 5;

interface OpenState extends OpenFile {
  readonly statements: PreparedStatements;
  readonly checkpoints: Checkpoints;
  readonly file: string;
  /**
   * The configured absolute path and its directory, if the path reaches the file through symlinks. A deployment may
   * repoint those links.
   */
  readonly configured: { readonly path: string; readonly folder: Stats | undefined } | undefined;
  readonly stats: Stats | undefined;
  /** Whether the file is known to be in WAL mode. */
  isWal: boolean;
}

/**
 * A single connection to an SQLite file. Statements run synchronously on this thread, so none can take effect after its
 * call has settled. It is therefore enough to check the deadline before each statement.
 */
export class SqliteDatabase implements Database {
  readonly #source: FileSource;
  readonly #emit: (notice: ProviderNotice) => void;
  #open: Promise<OpenState> | undefined;
  /** The configured path, until SQLite reports the file's real path. */
  #file: string;
  #isClosed = false;
  /** Whether the file has ever been opened successfully. */
  #hasOpened = false;
  /** The monotonic time until which statements may run without yielding. */
  #runsUntil = 0;

  constructor(source: FileSource, emit: (notice: ProviderNotice) => void) {
    this.#source = source;
    this.#emit = emit;
    this.#file = source.value;
  }

  get location(): string {
    return this.#file;
  }

  async query(sql: string, bindings: Bindings, limits: CallLimits): Promise<Reply> {
    if (limits.isCleanup && !isAtItsPath(await this.#open)) return { rows: [], affected: 0 };
    return this.#use(limits, (open) => {
      // Switch to WAL only for the first write. By then, the tables are known to be dlock's, so a file that belongs to
      // another program is never modified.
      if (isRead(sql)) return open.statements.run(sql, bindings);
      this.#enterWal(open);
      const reply = open.statements.run(sql, bindings);
      open.checkpoints.recordWrite();
      return reply;
    });
  }

  async finishSetup(limits: CallLimits): Promise<void> {
    await this.#use(limits, (open) => this.#enterWal(open));
  }

  /** Runs `work` on the open file. While the database is busy, it retries with exponential backoff and jitter. */
  async #use<Value>(limits: CallLimits, work: (open: OpenState) => Value): Promise<Value> {
    let busyError: unknown;
    // Yield only once. The backoff delays yield anyway, and yielding again after one could miss the deadline and hide
    // that the database was busy.
    await this.#yieldToEventLoop();
    for (let backoffMs = 2; ; backoffMs = Math.min(backoffMs * 2, 50)) {
      try {
        checkLimits(limits);
        const open = await this.#connected();
        this.#hasOpened = true;
        checkLimits(limits);
        return work(open);
      } catch (error) {
        if (isBusy(error)) busyError = error;
        const delayMs = backoffMs * (0.5 + Math.random() / 2);
        const isLate = monotonicNow() + delayMs + timerMarginMs >= limits.deadline;
        // At the deadline, report the earlier busy error, which is more helpful than a plain timeout.
        if (isLate || !isBusy(error)) {
          throw sqliteFailure((isLate && busyError) || error, this.#source, this.#file, this.#hasOpened);
        }
        await delay(delayMs, { background: true, signal: limits.signal });
      }
    }
  }

  /**
   * Keeps a tight loop of lock calls from starving timers. Drivers also need a turn of the event loop to free memory.
   */
  async #yieldToEventLoop(): Promise<void> {
    if (monotonicNow() < this.#runsUntil) return;
    await nextTurn();
    this.#runsUntil = monotonicNow() + maxRunMs;
  }

  isMissingTable(error: unknown): boolean {
    return /no such table/.test(String(error));
  }

  qualifiedName(table: string): string {
    return `"${table}"`;
  }

  isForeignTable(error: unknown): boolean {
    return /no such column|has no column named/.test(String(error));
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    const open = await this.#open?.catch(() => undefined);
    this.#open = undefined;
    if (open !== undefined) await open.close();
  }

  /**
   * Switches the file to WAL mode, which is persistent. Without it, each write would block waiters, which mostly just
   * read.
   */
  #enterWal(open: OpenState): void {
    if (open.isWal) return;
    open.connection.exec("PRAGMA journal_mode = WAL");
    const mode = queryValue(open.connection, "PRAGMA journal_mode", "journal_mode");
    if (mode !== "wal") {
      throw new LockConfigError(this.#source.field, this.#file, `a database that can use WAL, not ${mode}`);
    }
    open.isWal = true;
  }

  /** Resolves with the open file, and reopens it if the path now refers to a different file. */
  async #connected(): Promise<OpenState> {
    if (this.#isClosed) throw new LockClosedError();
    this.#open ??= this.#connect();
    const opening = this.#open;
    const open = await opening;
    if (this.#isClosed) throw new LockClosedError();
    if (isAtItsPath(open)) return open;
    if (this.#open === opening) {
      this.#open = undefined;
      // Other processes that open this path now get a different file, so locks in the old file no longer exclude them.
      const message = `${open.file} was replaced or removed while it was in use: locks held in it are lost`;
      this.#emit({ code: "DATABASE_REPLACED", message });
      await open.close();
    }
    return this.#connected();
  }

  #connect(): Promise<OpenState> {
    const connecting = this.#openAndValidate();
    connecting.catch(() => {
      if (this.#open === connecting) this.#open = undefined;
    });
    return connecting;
  }

  async #openAndValidate(): Promise<OpenState> {
    const { field, value } = this.#source;
    const found = statsOf(value);
    // For a device, SQLite would report forever that the database is locked.
    if (found && !found.isFile() && !found.isDirectory()) {
      throw new LockConfigError(field, value, "a file, not a device");
    }
    // Check access before opening, because the application's connection hook may read the file. It is checked again
    // below, once the real path is known.
    if (found?.isFile()) checkAccess(this.#source, realpathSync(value));
    const opened = await this.#source.open();
    const { connection } = opened;
    try {
      const version = queryValue(connection, "SELECT sqlite_version() AS version", "version");
      if (!isSupportedVersion(version)) {
        const message = `The driver contains SQLite ${version}, but dlock needs SQLite 3.42 or later. Update the driver.`;
        throw new LockConfigError({
          field: "driver",
          value: `SQLite ${version}`,
          accepted: "SQLite 3.42 or later",
          message,
        });
      }
      // The driver's busy handler would block the event loop, so `#use` retries with timers instead.
      connection.exec("PRAGMA busy_timeout = 0");
      const file = queryValue(connection, "PRAGMA database_list", "file");
      if (file === "") {
        throw new LockConfigError(field, value, "a file: other processes cannot see an in-memory database");
      }
      this.#file = file;
      checkAccess(this.#source, file);
      // In other encodings, SQLite maps different characters to the same one, so distinct keys could collide.
      const encoding = queryValue(connection, "PRAGMA encoding", "encoding");
      if (encoding !== "UTF-8") throw new LockConfigError(field, file, `a database in UTF-8, not ${encoding}`);
      // Skipping the fsync on each commit is safe: a power failure ends all holds anyway, and the clock keeps tokens
      // increasing.
      connection.exec("PRAGMA synchronous = NORMAL");
      const [path, stats] = [resolve(value), statsOf(file)];
      return {
        ...opened,
        statements: new PreparedStatements(connection),
        checkpoints: new Checkpoints(this.#source, connection, file),
        file,
        configured:
          path !== file && isSameFile(stats, statsOf(path)) ? { path, folder: statsOf(dirname(path)) } : undefined,
        stats,
        isWal: false,
      };
    } catch (error) {
      await opened.close();
      throw error;
    }
  }
}

function isAtItsPath(open: OpenState | undefined): boolean {
  return open !== undefined && isSameFile(open.stats, statsOf(open.file)) && !pathHasMoved(open);
}

/** Returns true if opening the configured path would now yield a different file. */
function pathHasMoved({ configured, stats }: OpenState): boolean {
  if (configured === undefined) return false;
  const current = statsOf(configured.path);
  if (current !== undefined) return !isSameFile(stats, current);
  // The file is missing. If the directory has changed, the next process will create a new file there. If the directory
  // is missing too, a symlink is probably just being replaced.
  const folder = statsOf(dirname(configured.path));
  return folder !== undefined && !isSameFile(configured.folder, folder);
}

function queryValue(connection: Connection, sql: string, column: string): string {
  const [row] = connection.prepare(sql).all({}) as Row[];
  return String(row?.[column]);
}

function checkLimits({ deadline, signal }: CallLimits): void {
  if (signal?.aborted) throw new LockBackendError("the call was aborted", { noEffect: true });
  if (monotonicNow() < deadline) return;
  throw new LockBackendError("the statement came after its deadline", { retryable: true, noEffect: true });
}

function isSupportedVersion(version: string): boolean {
  const [major = 0, minor = 0] = version.split(".").map(Number);
  return major > 3 || (major === 3 && minor >= 42);
}
