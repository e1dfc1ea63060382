import { isLockErrorCode, type LockErrorCode } from "./error-code.js";
import { errorFields } from "./error-fields.js";
import { fieldOf, isError } from "./thrown-values.js";
import { helpUrl } from "./help-url.js";
import { isSecret, maskedText, maskedValue, withoutTickets } from "./masked-text.js";
import { masked, messageOf } from "./masked.js";
import { firstLine, kindOf, placeholderOf, printable, show, truncate } from "./display-value.js";

/**
 * The base class of all dlock errors. `instanceof` also matches errors from another installed or bundled instance of
 * this package. Credentials are removed from `cause`.
 */
export abstract class LockError extends Error {
  static {
    const isInstance = Function.prototype[Symbol.hasInstance];
    Object.defineProperty(this, Symbol.hasInstance, {
      value(this: typeof LockError, error: unknown): boolean {
        if (isInstance.call(this, error)) return true;
        if (!isLockError(error)) return false;
        // Match by name only for dlock's own classes, which set `name` on their prototype. An application's subclass
        // exists only once, so the normal check above is enough for it.
        return (
          this === LockError ||
          (Object.hasOwn(this.prototype, "name") && prototypeNames(error).includes(this.prototype.name))
        );
      },
    });
  }

  /** Identifies the kind of error. Unlike the message, it is stable across releases. */
  readonly code: LockErrorCode;
  /** The key of the lock, or `undefined` if the error does not concern a single lock. */
  readonly key: string | undefined;
  /** The URL of the documentation for this `code`, which explains the error and how to fix it. */
  readonly helpUrl: string;
  /**
   * What became of the transaction, on an error from `lockedTransaction`. Only `rolled-back`, which includes a
   * transaction that never began, makes it safe to repeat the work. `unknown` includes a partial commit.
   */
  declare readonly transactionOutcome?: "committed" | "rolled-back" | "unknown";

  constructor(code: LockErrorCode, message: string, key: string | undefined, cause?: unknown);
  /** @deprecated Pass the code as the first argument. With this overload, the subclass has to set `code` itself. */
  constructor(message: string, key: string | undefined, cause?: unknown);
  constructor(...args: readonly unknown[]) {
    const [code, message, key, cause] = isLockErrorCode(args[0]) ? args : [undefined, ...args];
    super(printable(message as string), cause === undefined ? undefined : { cause: masked(cause) });
    this.code = code as LockErrorCode;
    this.key = key as string | undefined;
    this.helpUrl = helpUrl(this.code ?? "");
  }

  /**
   * Returns all fields for structured loggers, including `message` and `cause`, which `JSON.stringify` normally omits.
   */
  toJSON(): object {
    return errorFields(this);
  }
}

/**
 * The lock was still held by another caller when `waitTimeout` expired. This call holds nothing and has left the queue.
 */
export class LockTimeoutError extends LockError {
  static {
    this.prototype.name = "LockTimeoutError";
  }
  declare readonly code: "LOCK_TIMEOUT";
  /** The timeout that expired, in milliseconds. */
  readonly waitTimeout: number;
  /** The `owner` of the holder, or of one of the holders, if the backend reported it. */
  readonly holder: string | undefined;

  constructor(key: string, waitTimeout: number, cause?: unknown, holder?: string) {
    const held = holder === undefined ? "" : `: ${JSON.stringify(holder)} holds it`;
    super("LOCK_TIMEOUT", `"${key}" was not free within ${waitTimeout} ms${held}`, key, cause);
    this.waitTimeout = waitTimeout;
    this.holder = holder;
  }
}

/** The lock was lost before its holder released it, so another client may have acquired it. */
export class LockLostError extends LockError {
  static {
    this.prototype.name = "LockLostError";
  }
  declare readonly code: "LOCK_LOST";
  /**
   * The return value of the `withLock` task, if the task completed despite the loss. Check with `"result" in error`.
   */
  declare readonly result?: unknown;
  /**
   * True on the reason of `lock.signal` after a `forceRelease`. Other clients then wait for a grace period, in which
   * the holder should stop its work and release the lock.
   */
  declare readonly revoked?: true;

  constructor(
    key: string,
    why: string,
    options: { readonly cause?: unknown; readonly result?: unknown; readonly revoked?: boolean } = {},
  ) {
    super("LOCK_LOST", `the hold on "${key}" ${why}`, key, options.cause);
    if ("result" in options) this.result = options.result;
    if (options.revoked) this.revoked = true;
  }
}

/**
 * The calling async context already holds this key and did not pass `reentrant`, so waiting for the lock would
 * deadlock.
 */
export class LockReentryError extends LockError {
  static {
    this.prototype.name = "LockReentryError";
  }
  declare readonly code: "LOCK_REENTRY";

  /** `message` replaces the generic message, for calls that cannot follow its advice. */
  constructor(
    key: string,
    { upgrade = false, message }: { readonly upgrade?: boolean; readonly message?: string } = {},
  ) {
    const held = upgrade
      ? `"${key}" is held shared by the enclosing withLock, so acquiring it exclusively would deadlock. Acquire it as exclusive first and downgrade() it later.`
      : `"${key}" is already held by the enclosing withLock, so waiting for it would deadlock. Pass reentrant: true to share that hold.`;
    super("LOCK_REENTRY", message ?? held, key);
  }
}

/** The options of `LockBackendError`. */
export interface LockBackendErrorOptions {
  /** The full key of the lock. Omit it if the failure does not concern one lock. */
  readonly key?: string | undefined;
  /** The underlying error, usually the driver's. */
  readonly cause?: unknown;
  /**
   * Whether the same call may succeed later. If so, waiting calls keep retrying until `backendTimeout`. Default: false.
   */
  readonly retryable?: boolean | undefined;
  /**
   * Whether the call certainly had no effect and never will. Default: false, which means that the outcome is unknown.
   */
  readonly noEffect?: boolean | undefined;
}

/**
 * The backend failed or did not respond. The outcome of the call is unknown unless `noEffect` is true. `cause` is the
 * driver's error.
 */
export class LockBackendError extends LockError {
  static {
    this.prototype.name = "LockBackendError";
  }
  declare readonly code: "LOCK_BACKEND";
  /** True if the same call may succeed later. */
  readonly retryable: boolean;
  /** True if the call certainly had no effect on the backend and never will. */
  readonly noEffect: boolean;

  constructor(message: string, options: LockBackendErrorOptions = {}) {
    super("LOCK_BACKEND", message && maskedText(message, options.key), options.key, options.cause);
    this.retryable = options.retryable ?? false;
    this.noEffect = options.noEffect ?? false;
  }
}

/** `close()` has been called. New calls and calls that were still waiting reject with this error. */
export class LockClosedError extends LockError {
  static {
    this.prototype.name = "LockClosedError";
  }
  declare readonly code: "LOCK_CLOSED";

  constructor(key?: string) {
    const about = key === undefined ? "" : ` before "${key}" was acquired: await each call before close()`;
    super("LOCK_CLOSED", `these locks were closed${about}`, key);
  }
}

/**
 * The `message` argument of each `LockConfigError`. A private field would make the types of two instances of this
 * package incompatible.
 */
const customMessages = new WeakMap<LockConfigError, string>();

/** The arguments of `LockConfigError`, by name. */
interface ConfigErrorFields {
  readonly field: string;
  readonly value?: unknown;
  readonly accepted: string;
  readonly key?: string | undefined;
  readonly cause?: unknown;
  readonly message?: string | undefined;
}

type ConfigErrorArguments = [string, unknown, string, (string | undefined)?, unknown?, (string | undefined)?];

function isNamed(args: readonly unknown[]): args is [ConfigErrorFields] {
  return typeof args[0] === "object";
}

function namedFields([field, value, accepted, key, cause, message]: ConfigErrorArguments): ConfigErrorFields {
  return { field, value, accepted, key, cause, message };
}

/** An argument or a configuration value is invalid. Retrying the same call does not help. */
export class LockConfigError extends LockError {
  static {
    this.prototype.name = "LockConfigError";
  }
  declare readonly code: "LOCK_CONFIG";
  /** The name or path of the invalid argument or option, such as `ttl` or `backends.main.url`. */
  readonly field: string;
  /**
   * The invalid value, made safe for logging. A URL keeps only its scheme, hosts, path and parameter names. An object
   * is reduced to its type, and a string to its first line.
   */
  readonly value: unknown;
  /** A description of the values that are accepted. */
  readonly accepted: string;

  /**
   * Takes `{ field, value, accepted, key, cause, message }`, of which `field` and `accepted` are required. `message`
   * replaces the generic message, for mistakes that the value alone does not explain.
   */
  constructor(fields: ConfigErrorFields);
  /** Takes the same fields by position. */
  constructor(field: string, value: unknown, accepted: string, key?: string, cause?: unknown, message?: string);
  constructor(...args: [ConfigErrorFields] | ConfigErrorArguments) {
    const { field, value, accepted, key, cause, message } = isNamed(args) ? args[0] : namedFields(args);
    const [, path = field] = /: (.*)$/s.exec(field) ?? [];
    const shown = loggableValue(value, path, key);
    const shownField = maskedText(field);
    // `accepted` may quote the value, including its credentials.
    const quotesValue = typeof value === "string" && value !== shown && value.length > 5;
    const expected = maskedText(quotesValue ? accepted.replaceAll(value, () => String(shown)) : accepted);
    const missing = field === "where" ? "The first argument" : shownField;
    const mistake = value === undefined ? `${missing} is not set` : `${shownField}: ${show(shown)} is not accepted`;
    const text = message === undefined ? `${mistake}; expected ${expected}` : maskedText(message);
    super("LOCK_CONFIG", text, key === undefined ? key : truncate(withoutTickets(key)), cause);
    this.field = shownField;
    this.value = typeof shown === "string" ? truncate(shown) : shown;
    this.accepted = expected;
    if (message !== undefined) customMessages.set(this, text);
  }

  /**
   * Returns a copy of this error with `location` prepended to the field: either a file name followed by `: `, or the
   * path of the enclosing object.
   */
  within(location: string): LockConfigError {
    const isFileName = location.endsWith(" ");
    const field = isFileName ? `${location}${this.field}` : `${location}.${this.field}`;
    const custom = customMessages.get(this);
    const message = custom && (isFileName ? `${location}${custom}` : `${location}: ${custom}`);
    return new LockConfigError(field, this.value, this.accepted, this.key, this.cause, message);
  }
}

/** Returns a form of an invalid value that reveals no secret. `path` is the field's path, without the file name. */
function loggableValue(value: unknown, path: string, key: string | undefined): unknown {
  if (typeof value === "string") return placeholderOf(value) ?? firstLine(maskedValue(value, path, key));
  return isSecret(path) ? "…" : kindOf(value);
}

/** Returns the `name` of each prototype in the object's prototype chain. */
function prototypeNames(object: object): readonly unknown[] {
  const prototype = Object.getPrototypeOf(object) as { readonly name?: unknown } | null;
  return prototype === null ? [] : [prototype.name, ...prototypeNames(prototype)];
}

/**
 * Returns true for a dlock error with this code, and narrows its type to the class of that code.
 *
 * @example
 * ```ts
 * import { isLockError } from "@dlock/core";
 *
 * try {
 *   await locks.withLock("report", { waitTimeout: 5_000 }, () => console.log("acquired"));
 * } catch (error) {
 *   if (!isLockError(error, "LOCK_TIMEOUT")) throw error;
 *   console.log(`${error.holder} is writing the report.`);
 * }
 * ```
 */
export function isLockError<Code extends LockErrorCode>(
  error: unknown,
  code: Code,
): error is Extract<
  LockTimeoutError | LockLostError | LockReentryError | LockBackendError | LockClosedError | LockConfigError,
  Record<"code", Code>
>;
/**
 * Returns true for any dlock error, including one from another instance of this package.
 *
 * @example
 * ```ts
 * import { isLockError } from "@dlock/core";
 *
 * try {
 *   await locks.withLock("report", { waitTimeout: 5_000 }, () => console.log("acquired"));
 * } catch (error) {
 *   if (!isLockError(error)) throw error;
 *   console.log(error.code);
 * }
 * ```
 */
export function isLockError(error: unknown): error is LockError;
export function isLockError(error: unknown, code?: unknown): boolean {
  try {
    const actual = isError(error) ? fieldOf(error, "code") : undefined;
    // In `errors.filter(isLockError)`, the second argument is an index.
    return isLockErrorCode(actual) && (typeof code !== "string" || code === actual);
  } catch {
    return false;
  }
}

/** True if the same call may succeed later. */
export function isRetryable(error: unknown): boolean {
  return fieldOf(error, "retryable") === true;
}

/** True if the call that rejected with this error certainly had no effect. That includes every configuration error. */
export function hadNoEffect(error: unknown): boolean {
  return fieldOf(error, "noEffect") === true || isLockError(error, "LOCK_CONFIG");
}

/** Returns a dlock error unchanged, and wraps any other error in a `LockBackendError`. */
export function asLockError(error: unknown, key?: string): LockError {
  if (isLockError(error)) return error;
  const about = key === undefined ? "" : ` about "${key}"`;
  return new LockBackendError(`the backend failed${about}: ${messageOf(error)}`, {
    key,
    cause: error,
    retryable: isRetryable(error),
  });
}
