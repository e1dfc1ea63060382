/** The result of one check that `LockProvider.diagnose` ran against its server. */
export interface Finding {
  /** The name of the check, such as `version`, `eviction`, `persistence`, `replica`, `pooler` or `schema`. */
  readonly check: string;
  /** `"warn"` means that locks work, but with a risk. `"fail"` means that they do not work or may not be exclusive. */
  readonly level: "ok" | "warn" | "fail";
  /** One human-readable line. If something is wrong, it explains what to do. */
  readonly message: string;
}
