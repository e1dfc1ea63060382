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

/** ms for which statements may follow one another before other events are handled. */
const longestRun = 2;

/** An open file. */
interface Open extends OpenFile {
  readonly statements: PreparedStatements;
  readonly checkpoints: Checkpoints;
  readonly file: string;
  /** The whole path that was given, and its folder, if links in it lead to the file: a deploy may turn them. */
  readonly given: { readonly path: string; readonly folder: Stats | undefined } | undefined;
  readonly stats: Stats | undefined;
  /** true: the file is known to be in WAL mode. */
  wal: boolean;
}

/**
 * One connection to an SQLite file. Its statements run in this thread, start to end within one call: none can take effect after its call
 * has settled, so that it is enough to look at the clock before each.
 */
export class SqliteDatabase implements Database {
  readonly #source: FileSource;
  readonly #emit: (notice: ProviderNotice) => void;
  #open: Promise<Open> | undefined;
  /** The path, as it was given until SQLite has said where the file is. */
  #file: string;
  #closed = false;
  /** true: the file has been open before. */
  #isProven = false;
  /** Monotonic ms until which statements may still follow one another. */
  #runsUntil = 0;

  constructor(source: FileSource, emit: (notice: ProviderNotice) => void) {
    this.#source = source;
    this.#emit = emit;
    this.#file = source.value;
  }

  get place(): string {
    return this.#file;
  }

  query(sql: string, bindings: Bindings, limits: CallLimits): Promise<Reply> {
    return this.#use(limits, (open) => {
      // Not before the first statement that writes: by then the tables are known to be dlock's, and the file of others is left as it is.
      if (isRead(sql)) return open.statements.run(sql, bindings);
      this.#enterWal(open);
      const reply = open.statements.run(sql, bindings);
      open.checkpoints.wrote();
      return reply;
    });
  }

  async settle(limits: CallLimits): Promise<void> {
    await this.#use(limits, (open) => this.#enterWal(open));
  }

  async #use<Value>(limits: CallLimits, work: (open: Open) => Value): Promise<Value> {
    let busy: unknown;
    // Only here: others run during each pause too, and a further turn after it would let the deadline say less about the reason.
    await this.#letOthersRun();
    for (let ceiling = 2; ; ceiling = Math.min(ceiling * 2, 50)) {
      try {
        checkLimits(limits);
        const open = await this.#connected();
        this.#isProven = true;
        checkLimits(limits);
        return work(open);
      } catch (error) {
        if (isBusy(error)) busy = error;
        const wait = ceiling * (0.5 + Math.random() / 2);
        const late = monotonicNow() + wait >= limits.deadline;
        // An error that says who kept the file locked helps more than one that says that it is late.
        if (late || !isBusy(error)) {
          throw sqliteFailure((late && busy) || error, this.#source, this.#file, this.#isProven);
        }
        await delay(wait, { background: true, signal: limits.signal });
      }
    }
  }

  /** A loop of locks must not starve timers; drivers also free what statements leave once the event loop goes on. */
  async #letOthersRun(): Promise<void> {
    if (monotonicNow() < this.#runsUntil) return;
    await nextTurn();
    this.#runsUntil = monotonicNow() + longestRun;
  }

  isMissingTable(error: unknown): boolean {
    return /no such table/.test(String(error));
  }

  isForeignTable(error: unknown): boolean {
    return /no such column|has no column named/.test(String(error));
  }

  async close(): Promise<void> {
    this.#closed = true;
    const open = await this.#open?.catch(() => undefined);
    this.#open = undefined;
    if (open !== undefined) await open.close();
  }

  /** Puts the file into WAL mode, which lasts. Without it every writer would shut out readers, and most of those who wait only read. */
  #enterWal(open: Open): void {
    if (open.wal) return;
    open.connection.exec("PRAGMA journal_mode = WAL");
    const mode = ask(open.connection, "PRAGMA journal_mode", "journal_mode");
    if (mode !== "wal") {
      throw new LockConfigError(this.#source.field, this.#file, `a database that can use WAL, not ${mode}`);
    }
    open.wal = true;
  }

  async #connected(): Promise<Open> {
    if (this.#closed) throw new LockClosedError();
    const opening = (this.#open ??= this.#connect());
    const open = await opening;
    if (this.#closed) throw new LockClosedError();
    if (isSameFile(open.stats, statsOf(open.file)) && !isLedElsewhere(open)) return open;
    if (this.#open === opening) {
      this.#open = undefined;
      // Other processes that open this path use another file now: locks in the old one exclude nobody.
      const message = `${open.file} was replaced or removed while it was in use: locks held in it are lost`;
      this.#emit({ code: "DATABASE_REPLACED", message });
      await open.close();
    }
    return this.#connected();
  }

  #connect(): Promise<Open> {
    const connecting = this.#prepared();
    connecting.catch(() => {
      if (this.#open === connecting) this.#open = undefined;
    });
    return connecting;
  }

  async #prepared(): Promise<Open> {
    const { field, value } = this.#source;
    const found = statsOf(value);
    // SQLite would call a device locked, for ever.
    if (found && !found.isFile() && !found.isDirectory()) {
      throw new LockConfigError(field, value, "a file, not a device");
    }
    // Once before the application's own code may read in it, and once after it was opened, when its name is known for certain.
    if (found?.isFile()) checkAccess(this.#source, realpathSync(value));
    const opened = await this.#source.open();
    const { connection } = opened;
    try {
      const version = ask(connection, "SELECT sqlite_version() AS version", "version");
      if (!isRecent(version)) throw new LockConfigError("driver", `SQLite ${version}`, "SQLite 3.42 or later");
      // The driver would wait inside the call and stall the whole process: busy is waited for on timers instead.
      connection.exec("PRAGMA busy_timeout = 0");
      const file = ask(connection, "PRAGMA database_list", "file");
      if (file === "") throw new LockConfigError(field, value, "a file: nobody else would see locks in memory");
      this.#file = file;
      checkAccess(this.#source, file);
      // In other encodings SQLite makes one character of several.
      const encoding = ask(connection, "PRAGMA encoding", "encoding");
      if (encoding !== "UTF-8") throw new LockConfigError(field, file, `a database in UTF-8, not ${encoding}`);
      // A machine that loses power loses its holds anyway, and tokens go on from the clock: no fsync per lock is needed.
      connection.exec("PRAGMA synchronous = NORMAL");
      const [path, stats] = [resolve(value), statsOf(file)];
      return {
        ...opened,
        statements: new PreparedStatements(connection),
        checkpoints: new Checkpoints(this.#source, connection, file),
        file,
        given: path !== file && isSameFile(stats, statsOf(path)) ? { path, folder: statsOf(dirname(path)) } : undefined,
        stats,
        wal: false,
      };
    } catch (error) {
      await opened.close();
      throw error;
    }
  }
}

/** Returns true if whoever opens the path that was given gets another file now. */
function isLedElsewhere({ given, stats }: Open): boolean {
  if (given === undefined) return false;
  const now = statsOf(given.path);
  if (now !== undefined) return !isSameFile(stats, now);
  // In another folder, the next one makes a new file. A link that is missing for a moment is being replaced.
  const folder = statsOf(dirname(given.path));
  return folder !== undefined && !isSameFile(given.folder, folder);
}

/** Returns a column of the first row of an answer. */
function ask(connection: Connection, sql: string, column: string): string {
  const [row] = connection.prepare(sql).all({}) as Row[];
  return String(row?.[column]);
}

function checkLimits({ deadline, signal }: CallLimits): void {
  if (signal?.aborted) throw new LockBackendError("the call was given up", { noEffect: true });
  if (monotonicNow() < deadline) return;
  throw new LockBackendError("the statement came after its deadline", { retryable: true, noEffect: true });
}

function isRecent(version: string): boolean {
  const [major = 0, minor = 0] = version.split(".").map(Number);
  return major > 3 || (major === 3 && minor >= 42);
}
