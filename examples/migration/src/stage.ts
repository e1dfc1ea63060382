import type { Config, BackendConfig } from "@dlock/core";

/** The two backends by name. A migration in either direction uses the same names. */
export interface Backends {
  readonly [name: string]: string | BackendConfig;
}

/** The configuration of a process that uses one backend. */
export function only(backends: Backends, name: string): Config {
  return { backends, default: name };
}

/** The configuration during a migration, in which a process acquires each lock on both backends. */
export function both(backends: Backends, from: string, to: string): Config {
  return { backends: { ...backends, moving: { migrate: { from, to } } }, default: "moving" };
}
