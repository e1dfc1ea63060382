import type { Locks, LockStatus } from "@dlock/core";
import { isFinished } from "@dlock/core/recipes";
import { exitStatus } from "../terminal/exit-status.js";
import { print, toJson } from "../terminal/output.js";
import { type ShownHolder, type ShownStatus, statusLines } from "../terminal/status-lines.js";
import { type BackendOptions, withLocks } from "./backend-options.js";
import { withoutPrefix } from "./key-prefix.js";

/** Each held lock needs a request for its mark, so a long list would take a round trip per line without overlap. */
const maxLookups = 16;

/** The options of `dlock list`. */
export interface ListOptions extends BackendOptions {
  /** In milliseconds. */
  readonly olderThan?: number | undefined;
}

/** Prints each held or awaited lock as soon as the backend returns it. Resolves with the exit status. */
export function list(pattern: string, options: ListOptions): Promise<number> {
  const { olderThan } = options;
  // A hold of unknown age may be the one that is stuck.
  const isSuspect = ({ since, finished }: ShownHolder): boolean =>
    !finished && (since === undefined || Date.now() - since >= (olderThan ?? 0));
  const isWanted = ({ holders }: ShownStatus): boolean => olderThan === undefined || holders.some(isSuspect);
  return withLocks(options, async (locks) => {
    const printing: Promise<void>[] = [];
    const showAfter = async (previous: Promise<void> | undefined, found: LockStatus): Promise<void> => {
      const status = await withFinished(locks, found);
      await previous;
      if (isWanted(status)) await show(status, options);
    };
    try {
      for await (const found of locks.list(withoutPrefix(locks, pattern))) {
        if (!isWanted(found)) continue;
        const printed = showAfter(printing.at(-1), found);
        // A failure to print reaches the last promise of the chain, which is awaited below.
        printed.catch(() => {});
        printing.push(printed);
        if (printing.length === maxLookups) await printing.shift();
      }
    } finally {
      await printing.at(-1);
    }
    return exitStatus.ok;
  });
}

/** Prints the holders and waiters of one lock. Resolves with the exit status. */
export function inspect(key: string, options: BackendOptions): Promise<number> {
  return withLocks(options, async (locks) => {
    await show(await withFinished(locks, await locks.inspect(withoutPrefix(locks, key))), options);
    return exitStatus.ok;
  });
}

/** Flags the holder if it is the finished run of a job. Never rejects. */
export async function withFinished(locks: Locks, status: LockStatus): Promise<ShownStatus> {
  // The user may lack the permission to read marks, and the lock is worth showing without that detail.
  if (!(await isFinished(locks, status).catch(() => false))) return status;
  return { ...status, holders: status.holders.map((holder) => ({ ...holder, finished: true })) };
}

function show(status: ShownStatus, { json }: BackendOptions): Promise<void> {
  return print(json ? toJson(status) : statusLines(status).join("\n"));
}
