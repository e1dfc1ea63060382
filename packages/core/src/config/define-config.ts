import type { Requirements } from "../contract/requirements.js";
import type { BackendOptions } from "./backend-options.js";
import type { BackendConfig, Config, ConfigDefaults } from "./config.js";

/** Like `BackendConfig`, but unknown options and invalid values do not compile. */
export type StrictBackendConfig = {
  /** The guarantees that this backend must provide. If it does not, `createLocks` rejects with `LockConfigError`. */
  readonly require?: Requirements | undefined;
} & (
  | (BackendOptions & {
      /** The URL of the backend. Its scheme selects the adapter. */
      readonly url: string;
      /** The package or file that exports `createProvider`, for a URL scheme that is not built in. */
      readonly adapter?: string | undefined;
    })
  | {
      /** The members of a quorum, as names, URLs or entries: at least three, and preferably an odd number. */
      readonly quorum: readonly (string | StrictBackendConfig)[];
      /** The timeout for one request to one member, in milliseconds. */
      readonly memberTimeout?: number | undefined;
    }
  | {
      /** The backend that the fleet is leaving, and the backend that it is moving to. */
      readonly migrate: {
        /** The name, URL or entry of the old backend. */
        readonly from: string | StrictBackendConfig;
        /** The name, URL or entry of the new backend. */
        readonly to: string | StrictBackendConfig;
      };
    }
);

/** Like `Config`, but unknown options and invalid values do not compile. */
export interface StrictConfig extends Omit<Config, "backends"> {
  /** The backends by name. A string value is a URL. */
  readonly backends: { readonly [name: string]: string | StrictBackendConfig };
}

/**
 * Returns its argument, a configuration or a single backend, after the compiler has checked the names and values of
 * its options. Use it in `dlock.config.ts`, or around the first argument of `createLocks`.
 *
 * The compiler does not know the options of a third-party adapter. Spread those into the entry:
 * `{ url, adapter, ...options }`.
 *
 * @example
 * ```ts
 * import { defineConfig } from "@dlock/core";
 *
 * export default defineConfig({
 *   backends: {
 *     cache: "redis://localhost:6379",
 *     database: { url: "postgres://localhost/app", strategy: "advisory" },
 *   },
 *   default: "cache",
 *   routes: { "invoice:*": "database" },
 * });
 * ```
 */
export function defineConfig(
  config: StrictConfig | (StrictBackendConfig & { readonly defaults?: ConfigDefaults | undefined }),
): Config | BackendConfig {
  return config as Config | BackendConfig;
}
