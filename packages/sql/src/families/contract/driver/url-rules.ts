/** Describes the URLs of one database family. */
export interface UrlRules {
  /** The URL schemes, without the colon. */
  readonly schemes: readonly string[];
  /**
   * The query parameters that configure the connection. Any other parameter is a dlock option, a typo, or a driver
   * setting that is only available through the application's own knex instance.
   */
  readonly parameters: readonly string[];
  /**
   * Rewrites other tools' query parameters, in place, to the form that dlock reads. Throws `LockConfigError` if they
   * contradict each other.
   */
  readonly normalize: (query: Record<string, string>) => void;
}
