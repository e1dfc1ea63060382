import type { HolderStatus, LockStatus } from "@dlock/core";
import { printable } from "@dlock/core/adapter";
import { formatDuration } from "./duration.js";

/** `finished` is set if the holder is a job whose task has ended, and `failed` if it threw. Absence proves nothing. */
export type ShownHolder = HolderStatus & { readonly finished?: true; readonly failed?: true };
export type ShownStatus = Omit<LockStatus, "holders"> & { readonly holders: readonly ShownHolder[] };

/** A longer cell does not widen its column, because one long key would make every line wrap. */
const maxColumnWidth = 60;

/** The cells of one line. A cell is empty if it does not apply. */
type Row = readonly string[];

/** Formats one line per holder and waiter. Every line starts with the key, so that `grep` can filter by key. */
export function statusLines(status: ShownStatus): readonly string[] {
  return rowsOf(status).map(joinCells);
}

/** Formats the same lines for a terminal: sorted by key, and in aligned columns. */
export function statusTable(statuses: readonly ShownStatus[]): readonly string[] {
  const collator = new Intl.Collator("en", { numeric: true });
  const rows = statuses.toSorted((one, other) => collator.compare(one.key, other.key)).flatMap(rowsOf);
  const widths: number[] = [];
  for (const row of rows) {
    for (const [column, { length }] of row.entries()) {
      if (length <= maxColumnWidth) widths[column] = Math.max(widths[column] ?? 0, length);
    }
  }
  return rows.map((row) => joinCells(row.map((cell, column) => cell.padEnd(widths[column] ?? 0))).trimEnd());
}

export function holderText(holder: ShownHolder): string {
  return joinCells(holderCells(holder));
}

function rowsOf({ key, keyIsCut, holders, waiters }: ShownStatus): readonly Row[] {
  const rows = [
    ...holders.map(holderCells),
    ...waiters.map(({ owner, mode }) => [`awaited by ${owner}`, "", mode === "shared" ? "shared" : ""]),
  ];
  return (rows.length === 0 ? [["free"]] : rows).map((row) => [keyIsCut ? `${key} (cut)` : key, ...row].map(printable));
}

function holderCells({ owner, mode, fencingToken, since, expiresIn, finished, failed }: ShownHolder): Row {
  const outcome = failed ? "failed" : "finished";
  return [
    `held by ${owner}`,
    `token ${fencingToken}`,
    mode === "shared" ? "shared" : "",
    since === undefined ? "" : `for ${formatDuration(Date.now() - since)}`,
    expiryText(expiresIn),
    finished ? outcome : "",
  ];
}

function expiryText(expiresIn: number | undefined): string {
  if (expiresIn === undefined) return "";
  return expiresIn === Number.POSITIVE_INFINITY ? "never expires" : `expires in ${formatDuration(expiresIn)}`;
}

function joinCells(row: Row): string {
  return row.filter((cell) => cell !== "").join("  ");
}
