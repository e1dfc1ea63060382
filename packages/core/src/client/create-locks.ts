import { Emitter } from "../api/emitter.js";
import { checkDefaults } from "../api/lock-request.js";
import type { Locks } from "../api/locks.js";
import type { LocksOptions } from "../api/options.js";
import { type BackendSource, openBackend } from "../backends/backend.js";
import { listenToRoutes } from "../combinators/route-spelling.js";
import { checkFields, checkOneOf } from "../contract/check.js";
import { locksFields } from "../contract/misplaced-option.js";
import type { ProviderContext } from "../contract/provider.js";
import { checkRequirements } from "../contract/requirements.js";
import { checkKey } from "../contract/text.js";
import { LockCoordinator } from "../waiting/lock-coordinator.js";
import { answerThreads } from "../warnings/threads.js";
import { askBackend } from "./ask-backend.js";
import { countOpen } from "./open-locks.js";
import { ScopedLocks } from "./scoped-locks.js";

/**
 * Opens the locks of a backend. `where` is a URL, an entry, a configuration or the path of its file, or a provider,
 * which the caller closes. Without `where`, the backend is that of `DLOCK_URL`, of `DLOCK_CONFIG`, or of the nearest
 * `dlock.config.{json,js,mjs,ts}`, up to the folder of `package.json`.
 *
 * Rejects with `LockConfigError`. Rejects with `LockBackendError` only with `connect: true`: otherwise the first call
 * that needs a server finds out that it is down.
 */
export async function createLocks(where?: BackendSource, options: LocksOptions = {}): Promise<Locks> {
  checkFields("options", options, locksFields);
  const defaults = checkDefaults(options);
  const prefix = options.prefix === undefined || options.prefix === "" ? "" : checkKey(options.prefix, "prefix");
  const connect = checkOneOf("connect", options.connect ?? false, [true, false]);
  const emitter = new Emitter(options.on);
  const context: ProviderContext = { emit: (notice) => emitter.warn(notice) };
  const { provider, close } = await openBackend(where, context);
  try {
    checkRequirements(provider.guarantees, options.require ?? {});
    if (connect) await askBackend(async () => provider.connect?.(), defaults.backendTimeout);
  } catch (error) {
    await close().catch(() => {}); // the first error says more
    throw error;
  }
  answerThreads();
  const closed = countOpen(where, emitter);
  const stopListening = listenToRoutes(provider, context);
  return new ScopedLocks(new LockCoordinator(provider, emitter), defaults, prefix, () => {
    closed();
    stopListening();
    return close();
  });
}
