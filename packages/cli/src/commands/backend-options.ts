import { createLocks, type Locks, type ProviderNotice } from "@dlock/core";
import { helpUrl, warnOfUrlFlag, warnProcess } from "@dlock/core/adapter";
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
  { url, config, prefix, ttl }: BackendOptions & { readonly ttl?: number | undefined },
  work: (locks: Locks) => Promise<Result>,
  onWarning?: (warning: ProviderNotice) => void,
): Promise<Result> {
  // The limits that a configuration sets for an application's tasks do not suit a deployment or a backup.
  const unlimited = { waitTimeout: Number.POSITIVE_INFINITY, maxHold: Number.POSITIVE_INFINITY };
  const supplied = { prefix, ttl, ...unlimited };
  const locks = await createLocks(url ?? config, { ...supplied, on: onWarning && { warning: onWarning } });
  const emit = (notice: ProviderNotice): void =>
    (onWarning ?? warnProcess)({ ...notice, helpUrl: helpUrl(notice.code) });
  if (url !== undefined) warnOfUrlFlag(url, supplied, { emit });
  // Writes have to block until now: a JavaScript configuration file may print a message and call `process.exit`.
  setWriteMode("background");
  try {
    return await work(locks);
  } finally {
    await locks.close();
  }
}
