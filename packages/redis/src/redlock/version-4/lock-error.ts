/** A lock could not be acquired, extended or released. */
export class LockError extends Error {
  /** The same name as in redlock 4, for programs that compare it. */
  declare readonly name: "LockError";
  /** The number of attempts. An error of `unlock` has none. */
  declare attempts: number;

  constructor(message?: string, attempts?: number) {
    super();
    // Assigned members are enumerable, so `JSON.stringify` logs the same as with redlock 4.
    this.name = "LockError";
    this.message = message || "Failed to lock the resource.";
    this.attempts = attempts as number;
  }
}
