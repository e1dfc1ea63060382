import type { Locks, LockStatus } from "@dlock/core";
import { prefixOf, printable } from "@dlock/core/adapter";
import { finishedRunOf } from "@dlock/core/recipes";
import { formatDuration } from "../terminal/duration.js";
import { exitStatus } from "../terminal/exit-status.js";
import { isForPerson, print, toJson } from "../terminal/output.js";
import { type ShownHolder, type ShownStatus, statusLines, statusTable } from "../terminal/status-lines.js";
import { type BackendOptions, withLocks } from "./backend-options.js";
import { withoutPrefix } from "./key-prefix.js";

/** Each held lock needs a request for its mark, so a long list would take a round trip per line without overlap. */
const maxLookups = 16;

export interface ListOptions extends BackendOptions {
  /** In milliseconds. */
  readonly olderThan?: number | undefined;
}

/**
 * Prints the held or awaited locks: sorted on a terminal, and otherwise as soon as the backend returns each one.
 * Resolves with the exit status.
 */
export function list(givenPattern: string, options: ListOptions): Promise<number> {
  return withLocks({ ...options, isReadOnly: true }, async (locks) => {
    const pattern = withoutPrefix(locks, givenPattern);
    if (isForPerson(process.stdout, options.json)) await printTable(locks, pattern, options);
    else await forEachLock(locks, pattern, options, (status) => show(status, options));
    return exitStatus.ok;
  });
}

async function printTable(locks: Locks, pattern: string, options: ListOptions): Promise<void> {
  const found: ShownStatus[] = [];
  try {
    await forEachLock(locks, pattern, options, (status) => found.push(status));
  } finally {
    // If one of several backends fails, the locks of the others are still worth showing.
    for (const line of statusTable(found)) await print(line);
  }
  if (found.length > 0) return;
  const { olderThan } = options;
  const fullPattern = prefixOf(locks) + pattern;
  const subject = fullPattern === "*" ? "No locks" : `No locks that match "${printable(fullPattern)}"`;
  const state = olderThan === undefined ? "are in use" : `have been held for ${formatDuration(olderThan)} or longer`;
  await print(`${subject} ${state}.`);
}

/** Calls `visit` for each matching lock in the backend's order, and awaits it before the next call. */
async function forEachLock(
  locks: Locks,
  pattern: string,
  { olderThan }: ListOptions,
  visit: (status: ShownStatus) => unknown,
): Promise<void> {
  // A hold of unknown age may be the one that is stuck.
  const isSuspect = ({ since, finished }: ShownHolder): boolean =>
    !finished && (since === undefined || Date.now() - since >= (olderThan ?? 0));
  const isWanted = ({ holders }: ShownStatus): boolean => olderThan === undefined || holders.some(isSuspect);
  const visits: Promise<void>[] = [];
  const visitAfter = async (previous: Promise<void> | undefined, found: LockStatus): Promise<void> => {
    const status = await withFinished(locks, found);
    await previous;
    if (isWanted(status)) await visit(status);
  };
  try {
    for await (const found of locks.list(pattern)) {
      if (!isWanted(found)) continue;
      const visited = visitAfter(visits.at(-1), found);
      // A failure reaches the last promise of the chain, which is awaited below.
      visited.catch(() => {});
      visits.push(visited);
      if (visits.length === maxLookups) await visits.shift();
    }
  } finally {
    await visits.at(-1);
  }
}

/** Prints the holders and waiters of one lock. Resolves with the exit status. */
export function inspect(key: string, options: BackendOptions): Promise<number> {
  return withLocks({ ...options, isReadOnly: true }, async (locks) => {
    await show(await withFinished(locks, await locks.inspect(withoutPrefix(locks, key))), options);
    return exitStatus.ok;
  });
}

/** Flags the holder if it is the finished run of a job. Never rejects. */
export async function withFinished(locks: Locks, status: LockStatus): Promise<ShownStatus> {
  // The user may lack the permission to read marks, and the lock is worth showing without that detail.
  const run = await finishedRunOf(locks, status).catch(() => undefined);
  if (run === undefined) return status;
  const flags = run.hasFailed ? ({ finished: true, failed: true } as const) : ({ finished: true } as const);
  return { ...status, holders: status.holders.map((holder) => ({ ...holder, ...flags })) };
}

function show(status: ShownStatus, { json }: BackendOptions): Promise<void> {
  if (isForPerson(process.stdout, json)) return print(statusTable([status]).join("\n"));
  return print(json ? toJson(status) : statusLines(status).join("\n"));
}
