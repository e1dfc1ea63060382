import { Emitter } from "../api/emitter.js";
import { checkDefaults } from "../api/lock-request.js";
import type { Locks } from "../api/locks.js";
import type { LocksOptions } from "../api/options.js";
import { type BackendSource, openBackend } from "../backends/backend.js";
import { warnOfStrayText } from "../backends/stray-text.js";
import { noticeSourceOf } from "../combinators/notices.js";
import { warnOfUnreachableRoutes } from "../combinators/route-prefix.js";
import { warnOfDroppedDefaults } from "../config/dropped-defaults.js";
import { checkFields, checkOneOf } from "../contract/check.js";
import { locksOptionNames } from "../contract/misplaced-option.js";
import type { ProviderContext } from "../contract/provider.js";
import { checkRequirements } from "../contract/requirements.js";
import { checkKey } from "../contract/text.js";
import { LockCoordinator } from "../engine/waiting/lock-coordinator.js";
import { replyToPings } from "../engine/warnings/threads.js";
import { callBackend } from "./call-backend.js";
import { trackOpenLocks } from "./open-locks.js";
import { ScopedLocks } from "./scoped-locks.js";

/**
 * Creates the `Locks` for a backend. Create one per process and share it, because each has its own connections.
 *
 * `where` can be a URL, a backend entry, a configuration object, the path of a configuration file, or a provider. If
 * you pass a provider, you must close it yourself.
 *
 * Without `where`, dlock uses `DLOCK_URL`, then `DLOCK_CONFIG`, and then the nearest
 * `dlock.config.{json,jsonc,js,mjs,ts}` in or above the working directory. It uses a file above the nearest
 * `package.json` only if no other user could have written it. The `defaults` of a configuration apply to the options
 * that you omit.
 *
 * Rejects with `LockConfigError` if the configuration is invalid. With `connect: true`, it rejects with
 * `LockBackendError` if the backend is unreachable. Otherwise it connects on first use.
 *
 * @example
 * ```ts
 * import { createLocks } from "@dlock/core";
 *
 * const locks = await createLocks("redis://localhost:6379", { prefix: "shop:" });
 * await locks.withLock("order:42", () => console.log("Only one process runs this at a time."));
 * await locks.close();
 * ```
 */
export async function createLocks(where?: BackendSource, options: LocksOptions = {}): Promise<Locks> {
  checkFields("options", options, locksOptionNames);
  // A wrong argument is reported before anything is loaded.
  checkDefaults(options);
  if (options.prefix !== undefined && options.prefix !== "") checkKey(options.prefix, "prefix");
  const connect = checkOneOf("connect", options.connect ?? false, [true, false]);
  const emitter = new Emitter(options.on);
  const context: ProviderContext = { emit: (notice) => emitter.warn(notice) };
  const { provider, defaults: configured, close } = await openBackend(where, context);
  const defaults = checkDefaults({
    owner: options.owner,
    ttl: options.ttl ?? configured.ttl,
    waitTimeout: options.waitTimeout ?? configured.waitTimeout,
    backendTimeout: options.backendTimeout ?? configured.backendTimeout,
    maxHold: options.maxHold ?? configured.maxHold,
  });
  const prefix = options.prefix ?? configured.prefix ?? "";
  const unsubscribe = noticeSourceOf(provider)?.((notice) => emitter.warn(notice));
  try {
    checkRequirements(provider.guarantees, options.require ?? {});
    if (connect) await callBackend(async () => provider.connect?.(), defaults.backendTimeout);
  } catch (error) {
    unsubscribe?.();
    await close().catch(() => {}); // The original error is more useful than a failure to close.
    throw error;
  }
  warnOfStrayText({ prefix }, context);
  warnOfUnreachableRoutes(provider, prefix, context);
  if (!where) warnOfDroppedDefaults([options, configured], context);
  replyToPings();
  const onClosed = trackOpenLocks(where, emitter);
  return new ScopedLocks(new LockCoordinator(provider, emitter), defaults, prefix, (closeOptions) => {
    onClosed();
    unsubscribe?.();
    return close(closeOptions);
  });
}
