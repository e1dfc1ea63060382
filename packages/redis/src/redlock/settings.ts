/** The settings of redlock 5, with the same defaults. */
export interface Settings {
  /** The fraction of a lock's duration that is reserved for clock drift. Default: 0.01. */
  readonly driftFactor: number;
  /** The number of attempts after the first one, or -1 for no limit. Default: 10. */
  readonly retryCount: number;
  /** The delay between attempts, in milliseconds. Default: 200. */
  readonly retryDelay: number;
  /** The maximum random variation of that delay, in milliseconds. Default: 100. */
  readonly retryJitter: number;
  /** How many milliseconds before expiry `using` extends the lock. Default: 500. */
  readonly automaticExtensionThreshold: number;
}

type RawSettings = { readonly [Name in keyof Settings]?: unknown };

const defaults: Settings = {
  driftFactor: 0.01,
  retryCount: 10,
  retryDelay: 200,
  retryJitter: 100,
  automaticExtensionThreshold: 500,
};

/** Applies the overrides to `base`, ignoring any that are not numbers. */
export function settingsFrom(overrides: RawSettings | null | undefined, base: Settings = defaults): Settings {
  // Read each setting by name, because a configuration object may have inherited members or getters.
  const names = Object.keys(defaults) as (keyof Settings)[];
  const numeric = names
    .map((name) => [name, overrides?.[name]] as const)
    .filter(([, value]) => typeof value === "number");
  return { ...base, ...Object.fromEntries(numeric) };
}

/**
 * Returns how long a lock is guaranteed, counted from when the request is sent. The 2 ms allow for the expiry precision
 * of Redis.
 */
export function validityMsOf(durationMs: number, { driftFactor }: Pick<Settings, "driftFactor">): number {
  return durationMs - Math.round(driftFactor * durationMs) - 2;
}

export function nextRetryDelayMs({ retryDelay, retryJitter }: Pick<Settings, "retryDelay" | "retryJitter">): number {
  return Math.max(0, retryDelay + Math.floor((Math.random() * 2 - 1) * retryJitter));
}
