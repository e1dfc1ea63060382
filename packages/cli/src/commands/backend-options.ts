import { createLocks, type Locks } from "@dlock/core";
import { setWriteMode } from "../terminal/standard-streams.js";

/** The options that all commands have. */
export interface BackendOptions {
  readonly url?: string | undefined;
  readonly config?: string | undefined;
  readonly json?: boolean | undefined;
}

/** Opens the locks that the options name, calls `work` with them, and closes them. */
export async function withLocks<Result>(
  { url, config }: BackendOptions,
  work: (locks: Locks) => Promise<Result>,
): Promise<Result> {
  const locks = await createLocks(url ?? config);
  // Not earlier: a configuration file may print a message and exit.
  setWriteMode("background");
  try {
    return await work(locks);
  } finally {
    await locks.close();
  }
}
