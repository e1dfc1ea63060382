// Two versions of this package in one process exclude each other, but a recipe that needs the internals of a `Locks`
// works only on those of its own version.
import type { Locks } from "../api/locks.js";
import { sharedByOtherVersions } from "../copies/shared.js";
import { version } from "../copies/version.js";
import { LockConfigError } from "../errors/config-error.js";
import { scopes } from "./scope.js";
import { refusePromise } from "./section-arguments.js";
import { reachesOtherVersion } from "./wrapper-probe.js";

const explanation = `This process has two copies of @dlock/core with different versions, and this recipe of ${version} does not work on the locks of the other. Install only one version ("npm ls @dlock/core" lists them). In Next.js, also add @dlock/core to serverExternalPackages.`;

/** Throws `LockConfigError` for a promise, or for locks of another version, wrapped or not. A test double passes. */
export function checkLocks(locks: Locks): void {
  refusePromise(locks);
  if (scopes.has(locks) || !reachesOtherVersion(locks)) return;
  throw new LockConfigError({ field: "locks", accepted: `the locks of version ${version}`, message: explanation });
}

/** Throws the error for a lock or a `Locks` that this version did not create. */
export function refuseForeign(field: "lock" | "locks", value: unknown, accepted: string): never {
  const mayBeOfOtherVersion = Symbol.asyncDispose in Object(value) && sharedByOtherVersions("scopes").length > 0;
  if (!mayBeOfOtherVersion) throw new LockConfigError(field, value, accepted);
  throw new LockConfigError({ field, value, accepted, message: `${field}: expected ${accepted}. ${explanation}` });
}
