import { checkDuration, checkFields, checkOneOf, checkSignal, checkTtl, longestTimer } from "../contract/check.js";
import type { LockMode } from "../contract/claim-request.js";
import type { Signal } from "../contract/signal.js";
import { checkText } from "../contract/text.js";
import { LockConfigError } from "../errors/errors.js";
import { defaultBackendTimeout } from "../time/default-timeout.js";
import type { AcquireOptions, LocksOptions } from "./options.js";
import { processLabel } from "./process-label.js";
import { type TryPlan, tryPlan } from "./try-plan.js";

/** One call, checked and with its defaults filled in. The fields are those of `AcquireOptions`. */
export interface LockRequest {
  readonly key: string;
  readonly owner: string;
  readonly ttl: number;
  readonly mode: LockMode;
  readonly limit: number;
  readonly reentrant: boolean;
  readonly autoRenew: boolean;
  readonly maxHold: number;
  readonly waitTimeout: number;
  /** true: the call resolves with `undefined` when the lock is not free. Its `waitTimeout` is 0. */
  readonly once: boolean;
  readonly backendTimeout: number;
  readonly signal: Signal | undefined;
  readonly alive: "lease" | undefined;
  /** `handoff.local` of the options; 0 without it. */
  readonly localHandoffs: number;
  /** Set for the single try of a job. */
  readonly plan?: TryPlan | undefined;
  /** If set, the call takes the lock over from this ticket, and never takes a free lock. */
  readonly ticketId?: string | undefined;
}

/** The values for the options that a call leaves out. */
export type Defaults = Pick<LockRequest, "ttl" | "owner" | "waitTimeout" | "backendTimeout">;

const tryFields = [
  "ttl",
  "autoRenew",
  "maxHold",
  "backendTimeout",
  "signal",
  "mode",
  "limit",
  "reentrant",
  "owner",
  "alive",
  "handoff",
];
/** The names of all options of a call that waits. */
export const acquireFields: readonly string[] = [...tryFields, "waitTimeout"];

/** Throws `LockConfigError` that names the field, the value and the accepted values. */
export function checkDefaults(options: LocksOptions): Defaults {
  const { ttl = 30_000, waitTimeout = Number.POSITIVE_INFINITY, backendTimeout = defaultBackendTimeout } = options;
  return {
    ttl: checkTtl(ttl),
    owner: checkText("owner", options.owner ?? processLabel()),
    waitTimeout: checkDuration("waitTimeout", waitTimeout, 0),
    backendTimeout: checkBackendTimeout(backendTimeout),
  };
}

/**
 * Checks the options of one call; the key is checked already. `once`: the call does not wait. Throws `LockConfigError` that names the field, the value and the accepted
 * values.
 */
export function checkLockRequest(key: string, options: AcquireOptions, defaults: Defaults, once: boolean): LockRequest {
  checkFields("options", options, once ? tryFields : acquireFields);
  const { autoRenew = true, maxHold = Number.POSITIVE_INFINITY, mode = "exclusive", limit = 1, signal } = options;
  const { ttl = defaults.ttl, waitTimeout = defaults.waitTimeout, backendTimeout = defaults.backendTimeout } = options;
  if (!Number.isSafeInteger(limit) || limit < 1) {
    throw new LockConfigError("limit", limit, "a whole number from 1", key);
  }
  if (mode === "shared" && limit !== 1) {
    throw new LockConfigError("limit", limit, "1 for a shared lock: there is no limit to readers", key);
  }
  const localHandoffs = options.handoff === undefined ? 0 : checkHandoff(key, options);
  return {
    key,
    owner: (options.owner ?? undefined) === undefined ? defaults.owner : checkText("owner", options.owner, key),
    ttl: checkTtl(ttl, key),
    mode: checkOneOf("mode", mode, ["exclusive", "shared"], key),
    limit,
    reentrant: checkOneOf("reentrant", options.reentrant ?? false, [true, false], key),
    autoRenew: checkOneOf("autoRenew", autoRenew, [true, false], key),
    maxHold: checkDuration("maxHold", maxHold, 1, key),
    waitTimeout: once ? 0 : checkDuration("waitTimeout", waitTimeout, 0, key),
    once,
    backendTimeout: checkBackendTimeout(backendTimeout, key),
    signal: checkSignal(signal, key),
    alive: options.alive === undefined ? undefined : checkOneOf("alive", options.alive, ["lease"], key),
    localHandoffs,
    plan: once ? (options as { readonly [tryPlan]?: TryPlan })[tryPlan] : undefined,
  };
}

/** Returns a time that ends, also for `Infinity`: it is sent to backends as a deadline. */
function checkBackendTimeout(value: unknown, key?: string): number {
  return Math.min(checkDuration("backendTimeout", value, 1, key), longestTimer);
}

/** One more µs for each token: tokens that follow the clock must not run ahead of it. Two requests to a backend take longer than that. */
const mostHandoffs = 100;

function checkHandoff(key: string, { handoff, mode, limit, autoRenew }: AcquireOptions): number {
  checkFields("handoff", handoff, ["local"]);
  const local = handoff?.local;
  if (!Number.isInteger(local) || (local as number) < 1 || (local as number) > mostHandoffs) {
    throw new LockConfigError("handoff.local", local, `a whole number from 1 to ${mostHandoffs}`, key);
  }
  if (mode === "shared" || (limit ?? 1) !== 1 || autoRenew === false) {
    const accepted = "an exclusive lock without a limit, and without autoRenew: false";
    throw new LockConfigError("handoff", JSON.stringify(handoff), accepted, key);
  }
  return local as number;
}

/** Returns the fields that every event about a call has. */
export function callInfo({ key, owner, mode }: LockRequest): Pick<LockRequest, "key" | "owner" | "mode"> {
  return { key, owner, mode };
}
