import { dirname } from "node:path";
import { LockBackendError, LockConfigError, LockError } from "@dlock/core";
import { messageOf } from "@dlock/core/adapter";
import type { FileSource } from "./file-source.js";
import { inaccessibleFile, isDanglingLink, isWritable, statsOf } from "./file.js";

/** The names of SQLite's primary result codes. */
const resultNames: Readonly<Record<number, string>> = {
  3: "PERM",
  5: "BUSY",
  6: "LOCKED",
  8: "READONLY",
  10: "IOERR",
  13: "FULL",
  14: "CANTOPEN",
  15: "PROTOCOL",
  26: "NOTADB",
};

/** Returns true if another connection is writing, opening or recovering the file, so the statement can be retried. */
export function isBusy(error: unknown): boolean {
  return ["BUSY", "LOCKED", "PROTOCOL"].includes(resultCodeOf(error));
}

/**
 * Converts a driver error to a `LockConfigError` if the path cannot work, and to a `LockBackendError` otherwise.
 * `hasOpened` means that the path has worked before, so a missing directory may reappear, for example during a
 * deployment.
 */
export function sqliteFailure(error: unknown, { field }: FileSource, file: string, hasOpened = false): LockError {
  if (error instanceof LockError) return error;
  const result = resultCodeOf(error);
  // The failure is probably temporary. For example, the process may have run out of file descriptors.
  if (result === "CANTOPEN" && (hasOpened || mayBeOpened(file))) {
    const message = `SQLite is temporarily unable to open ${file}: ${messageOf(error)}`;
    return new LockBackendError(message, { cause: error, retryable: true, noEffect: true });
  }
  if (["PERM", "READONLY", "CANTOPEN", "NOTADB"].includes(result)) {
    return new LockConfigError({ field, value: file, accepted: acceptedFile(file, result), cause: error });
  }
  const driverMessage = messageOf(error);
  const reason = isBusy(error) ? "another connection kept it locked" : driverMessage;
  const isTransient = isBusy(error) || ["FULL", "IOERR"].includes(result) || /no such table/.test(driverMessage);
  return new LockBackendError(`SQLite failed on ${file}: ${reason}`, {
    cause: error,
    retryable: isTransient,
    noEffect: isBusy(error),
  });
}

/**
 * Returns an error's primary result code without the `SQLITE_` prefix. better-sqlite3 reports extended codes by name
 * and libsql by number. Neither sets a code when it cannot open the file, so that case is detected from the message.
 */
function resultCodeOf(error: unknown): string {
  if (typeof error !== "object" || error === null) return "";
  const { code, rawCode, message } = error as { code?: unknown; rawCode?: unknown; message?: unknown };
  if (typeof rawCode === "number") return resultNames[rawCode & 0xff] ?? "";
  const named = /^SQLITE_([A-Z]+)/.exec(String(code))?.[1];
  if (named !== undefined) return named;
  return /Cannot open database|Unable to open connection/.test(String(message)) ? "CANTOPEN" : "";
}

/** Returns true if the file system shows no reason why the file could not be opened. */
function mayBeOpened(file: string): boolean {
  const isValidPath = statsOf(dirname(file))?.isDirectory() && !statsOf(file)?.isDirectory() && !isDanglingLink(file);
  return isValidPath === true && isWritable(dirname(file)) && inaccessibleFile(file) === undefined;
}

/**
 * Describes what is wrong with the file, as the `accepted` text of a `LockConfigError`. `result` is SQLite's result
 * code.
 */
export function acceptedFile(file: string, result: string): string {
  if (result === "NOTADB") return `an SQLite database, or no file yet: ${file} is neither`;
  const directory = dirname(file);
  if (statsOf(file)?.isDirectory()) return `a file, but ${file} is a directory`;
  if (!statsOf(directory)?.isDirectory()) return `a file in a directory that exists, which ${directory} does not`;
  if (!isWritable(directory)) return `a directory that this process may write to: SQLite keeps files beside ${file}`;
  const inaccessible = inaccessibleFile(file) ?? file;
  const accepted = `a file that this process may read and write, which ${inaccessible} is not`;
  if (inaccessible === file) return accepted;
  return `${accepted}: SQLite created it for another user. Give it the same group and permissions as ${file}, and run chmod g+s ${directory} so that new files inherit the group`;
}
