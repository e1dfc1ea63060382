import { checkFields, maxTimerMs, minTtlMs } from "../contract/check.js";
import { checkKey } from "../contract/text.js";
import { LockConfigError } from "../errors/config-error.js";
import type { ConfigDefaults } from "./config.js";

const unitsMs: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };
type DurationName = "ttl" | "waitTimeout" | "backendTimeout" | "maxHold";
const minimumsMs: Record<DurationName, number> = { ttl: minTtlMs, waitTimeout: 0, backendTimeout: 1, maxHold: 1 };

/** The `defaults` of a configuration, as options of `createLocks`. */
export type DefaultOptions = { readonly [Name in DurationName]?: number | undefined } & Pick<ConfigDefaults, "prefix">;

/** Validates the `defaults` of a configuration, and converts durations to milliseconds. Throws `LockConfigError`. */
export function parseDefaults(defaults: unknown = {}): DefaultOptions {
  checkFields("defaults", defaults, ["prefix", ...Object.keys(minimumsMs)]);
  const { prefix, ttl, waitTimeout, backendTimeout, maxHold } = defaults as ConfigDefaults;
  return {
    prefix: prefix === undefined || prefix === "" ? prefix : checkKey(prefix, "defaults.prefix"),
    ttl: parseDuration("ttl", ttl),
    waitTimeout: parseDuration("waitTimeout", waitTimeout),
    backendTimeout: parseDuration("backendTimeout", backendTimeout),
    maxHold: parseDuration("maxHold", maxHold),
  };
}

function parseDuration(name: DurationName, value: unknown): number | undefined {
  if (value === undefined) return undefined;
  const isLimited = name === "ttl";
  if (!isLimited && (value === "Infinity" || value === Number.POSITIVE_INFINITY)) return Number.POSITIVE_INFINITY;
  const ms = typeof value === "string" ? millisecondsOf(value) : value;
  if (typeof ms === "number" && Number.isInteger(ms) && ms >= minimumsMs[name] && ms <= maxTimerMs) return ms;
  const range = `from ${minimumsMs[name]} ms to 24 days${isLimited ? "" : ', or "Infinity"'}`;
  const accepted = `a duration with a unit, such as "500ms", "30s" or "5m", or a whole number of milliseconds, ${range}`;
  throw new LockConfigError(`defaults.${name}`, value, accepted);
}

/** A string needs a unit, because "30" means seconds on the command line and would mean milliseconds here. */
function millisecondsOf(text: string): number {
  const [, amount, unit = ""] = /^(\d*\.?\d+)(ms|[smhd])$/.exec(text) ?? [];
  return Math.round(Number(amount) * (unitsMs[unit] ?? Number.NaN));
}
