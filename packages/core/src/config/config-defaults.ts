import { checkFields, minTtlMs } from "../contract/check.js";
import { checkKey } from "../contract/text.js";
import type { ConfigDefaults } from "./config.js";
import { readDuration } from "./durations.js";

type DurationName = "ttl" | "waitTimeout" | "backendTimeout" | "maxHold";
const minimumsMs: Record<DurationName, number> = { ttl: minTtlMs, waitTimeout: 0, backendTimeout: 1, maxHold: 1 };
export const defaultNames = ["prefix", "ttl", "waitTimeout", "backendTimeout", "maxHold"] as const;

/** The `defaults` of a configuration, as options of `createLocks`. */
export type DefaultOptions = { readonly [Name in DurationName]?: number | undefined } & Pick<ConfigDefaults, "prefix">;

/** Validates the `defaults` of a configuration, and converts durations to milliseconds. Throws `LockConfigError`. */
export function parseDefaults(defaults: unknown = {}): DefaultOptions {
  checkFields("defaults", defaults, defaultNames);
  const { prefix, ttl, waitTimeout, backendTimeout, maxHold } = defaults as ConfigDefaults;
  return {
    prefix: prefix === undefined || prefix === "" ? prefix : checkKey(prefix, "defaults.prefix"),
    ttl: readDefault("ttl", ttl),
    waitTimeout: readDefault("waitTimeout", waitTimeout),
    backendTimeout: readDefault("backendTimeout", backendTimeout),
    maxHold: readDefault("maxHold", maxHold),
  };
}

function readDefault(name: DurationName, value: unknown): number | undefined {
  if (value === undefined) return undefined;
  return readDuration(`defaults.${name}`, value, { minMs: minimumsMs[name], allowsInfinity: name !== "ttl" });
}
