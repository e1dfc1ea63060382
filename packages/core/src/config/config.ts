import type { ProviderEntry } from "../contract/provider.js";
import type { Requirements } from "../contract/requirements.js";
import type { BackendOptions } from "./backend-options.js";

/** Lets editors suggest the built-in options and their values. Any other value compiles too, as with `unknown`. */
type SuggestedOptions = { readonly [Name in keyof BackendOptions]?: BackendOptions[Name] | {} | null | undefined };

/** A single backend: its URL, plus any options that its adapter accepts. `defineConfig` type-checks them. */
export interface BackendEntry extends ProviderEntry, SuggestedOptions {
  /**
   * The package or file that exports `createProvider`, for a URL scheme that is not built in. It is resolved from the
   * directory of the configuration file.
   */
  readonly adapter?: string | undefined;
  /** The guarantees that this backend must provide. If it does not, `createLocks` rejects with `LockConfigError`. */
  readonly require?: Requirements | undefined;
}

/** A backend that holds each lock on a majority of several independent backends. */
export interface QuorumEntry {
  /** The members: at least three, and preferably an odd number. */
  readonly quorum: readonly BackendRef[];
  /** The guarantees that the quorum as a whole must provide. */
  readonly require?: Requirements | undefined;
  readonly [option: string]: unknown;
}

/** A backend that holds each lock on two backends, while a fleet migrates from one to the other. */
export interface MigrateEntry {
  /** The backend that the fleet is leaving, and the backend that it is moving to. */
  readonly migrate: {
    /** The old backend. */
    readonly from: BackendRef;
    /** The new backend. */
    readonly to: BackendRef;
  };
  /** The guarantees that the two backends must provide together. */
  readonly require?: Requirements | undefined;
}

/** The configuration of one backend: a single backend, a quorum or a migration. */
export type BackendConfig = BackendEntry | QuorumEntry | MigrateEntry;

/** A reference to a backend: its name in the configuration, its URL, or an inline entry. */
export type BackendRef = string | BackendConfig;

/**
 * Defaults for the options of `createLocks`, whose own arguments take precedence. A duration is a number of
 * milliseconds, or a string with a unit, such as `"500ms"`, `"30s"`, `"2 minutes"` or `"1h30m"`.
 */
export interface ConfigDefaults {
  /** A string that is prepended to every key. The command line uses it too. */
  readonly prefix?: string | undefined;
  /** How long a crashed holder blocks others. */
  readonly ttl?: number | string | undefined;
  /** How long a call waits for its lock, or `"Infinity"`. */
  readonly waitTimeout?: number | string | undefined;
  /** How long the backend may fail before a call rejects. */
  readonly backendTimeout?: number | string | undefined;
  /** How long a task may run before its lock is no longer renewed, or `"Infinity"`. */
  readonly maxHold?: number | string | undefined;
}

/**
 * The contents of a configuration file.
 *
 * In string values, `${NAME}` is replaced by an environment variable, `${NAME:-default}` adds a default value, and
 * `$${` produces a literal `${`. `${file:path}` stands for the contents of a file, which is read before each connection
 * attempt.
 */
export interface Config {
  /** The location of the JSON schema, for completion and validation in editors. */
  readonly $schema?: string | undefined;
  /** The backends by name. A string value is a URL. */
  readonly backends: { readonly [name: string]: string | BackendConfig };
  /** The name of the backend for keys that match no route. Optional if there is only one backend. */
  readonly default?: string | undefined;
  /** Maps key patterns to backend names. `*` matches zero or more characters, and the most specific pattern wins. */
  readonly routes?: { readonly [pattern: string]: string } | undefined;
  /** Defaults for the options of `createLocks`. A configuration that is a single entry can have them too. */
  readonly defaults?: ConfigDefaults | undefined;
}
