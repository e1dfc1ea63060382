import { sharedByCopies } from "../../copies/shared.js";
import { version } from "../../copies/version.js";
import { LockConfigError } from "../../errors/config-error.js";
import { emittersOfOtherVersions } from "../holds/process-holds.js";

const warned = sharedByCopies("warnedOfVersions", new WeakSet<object>());
const explanation = `This process has two copies of @dlock/core with different versions, and the recipes of ${version} do not fully work on the locks of the other. Install only one version ("npm ls @dlock/core" lists them). In Next.js, also add @dlock/core to serverExternalPackages.`;

/** Warns once on each `Locks` of another version. Call it when a recipe gets an object that it does not recognize. */
export function warnOfOtherVersions(): void {
  for (const emitter of emittersOfOtherVersions()) {
    if (warned.has(emitter)) continue;
    warned.add(emitter);
    // An earlier version does not know the severity of this code.
    emitter.warn({ code: "TWO_COPIES", severity: "warning", message: explanation });
  }
}

/** Throws the error for a lock or a `Locks` that this version did not create. */
export function refuseForeign(field: "lock" | "locks", value: unknown, accepted: string): never {
  const mayBeOfOtherVersion = Symbol.asyncDispose in Object(value) && emittersOfOtherVersions().length > 0;
  if (!mayBeOfOtherVersion) throw new LockConfigError(field, value, accepted);
  warnOfOtherVersions();
  throw new LockConfigError({ field, value, accepted, message: `${field}: expected ${accepted}. ${explanation}` });
}
