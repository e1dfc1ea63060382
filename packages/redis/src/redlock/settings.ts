/** The settings of redlock, with its defaults. */
export interface Settings {
  /** The part of a duration by which the clocks of servers may differ. */
  readonly driftFactor: number;
  /** The tries after the first one; -1: without an end. */
  readonly retryCount: number;
  /** ms between two tries. */
  readonly retryDelay: number;
  /** ms by which that time differs at random. */
  readonly retryJitter: number;
  /** ms before the end of a lock at which `using` extends it. */
  readonly automaticExtensionThreshold: number;
}

type GivenSettings = { readonly [Name in keyof Settings]?: unknown };

const defaults: Settings = {
  driftFactor: 0.01,
  retryCount: 10,
  retryDelay: 200,
  retryJitter: 100,
  automaticExtensionThreshold: 500,
};

/** Returns `base` with those of the settings that are numbers. */
export function settingsFrom(given: GivenSettings | null | undefined, base: Settings = defaults): Settings {
  // By name, because a configuration object may inherit its members or have getters.
  const names = Object.keys(defaults) as (keyof Settings)[];
  const own = names.map((name) => [name, given?.[name]] as const).filter(([, value]) => typeof value === "number");
  return { ...base, ...Object.fromEntries(own) };
}

/** Returns for how long after the send a lock is certain. Two ms are subtracted for the precision of Redis. */
export function validityMsOf(durationMs: number, { driftFactor }: Pick<Settings, "driftFactor">): number {
  return durationMs - Math.round(driftFactor * durationMs) - 2;
}

/** Returns the ms until the next try. */
export function pauseOf({ retryDelay, retryJitter }: Pick<Settings, "retryDelay" | "retryJitter">): number {
  return Math.max(0, retryDelay + Math.floor((Math.random() * 2 - 1) * retryJitter));
}
