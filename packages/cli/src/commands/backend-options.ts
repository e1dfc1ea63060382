import { createLocks, type Locks, type LocksOptions } from "@dlock/core";
import { setWriteMode } from "../terminal/standard-streams.js";

/** The global options, which every subcommand accepts. */
export interface BackendOptions {
  readonly url?: string | undefined;
  readonly config?: string | undefined;
  readonly prefix?: string | undefined;
  readonly json?: boolean | undefined;
}

/** Creates a `Locks` instance from the options, passes it to `work`, and closes it afterwards. */
export async function withLocks<Result>(
  { url, config, prefix }: BackendOptions,
  work: (locks: Locks) => Promise<Result>,
  on?: LocksOptions["on"],
): Promise<Result> {
  // The limits that a configuration sets for an application's tasks do not suit a deployment or a backup.
  const unlimited = { waitTimeout: Number.POSITIVE_INFINITY, maxHold: Number.POSITIVE_INFINITY };
  const locks = await createLocks(url ?? config, { prefix, on, ...unlimited });
  // Writes have to block until now: a JavaScript configuration file may print a message and call `process.exit`.
  setWriteMode("background");
  try {
    return await work(locks);
  } finally {
    await locks.close();
  }
}
