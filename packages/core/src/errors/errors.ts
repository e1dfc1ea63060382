import { isLockErrorCode, type LockErrorCode } from "./error-code.js";
import { errorFields } from "./error-fields.js";
import { fieldOf } from "./field-of.js";
import { helpUrl } from "./help-url.js";
import { isError } from "./is-error.js";
import { isSecret, maskedText, maskedValue } from "./masked-text.js";
import { masked, messageOf } from "./masked.js";
import { printable } from "./printable.js";
import { beginning, firstLine, kindOf, show } from "./shown-value.js";
import { asWritten } from "./variables.js";

/**
 * The base of all errors of dlock. `instanceof` is true also for the same error of another copy of the package, as a bundle may have one.
 * No `cause` shows credentials.
 */
export abstract class LockError extends Error {
  static {
    const isInstance = Function.prototype[Symbol.hasInstance];
    Object.defineProperty(this, Symbol.hasInstance, {
      value(this: typeof LockError, error: unknown): boolean {
        if (isInstance.call(this, error)) return true;
        if (!isLockError(error)) return false;
        // Each class of dlock has its name on its prototype; one that an application derives has no other copy.
        return (
          this === LockError || (Object.hasOwn(this.prototype, "name") && namesOf(error).includes(this.prototype.name))
        );
      },
    });
  }

  readonly code: LockErrorCode;
  readonly key: string | undefined;
  /** The address of the text about this `code`: what it means, and what you can do. */
  readonly helpUrl: string;

  constructor(code: LockErrorCode, message: string, key: string | undefined, cause?: unknown);
  /** @deprecated Give the code first. Here, the class has to set it. */
  constructor(message: string, key: string | undefined, cause?: unknown);
  constructor(...given: readonly unknown[]) {
    const [code, message, key, cause] = isLockErrorCode(given[0]) ? given : [undefined, ...given];
    super(printable(message as string), cause === undefined ? undefined : { cause: masked(cause) });
    this.code = code as LockErrorCode;
    this.key = key as string | undefined;
    this.helpUrl = helpUrl(this.code ?? "");
  }

  /** Returns all fields, also those that `JSON.stringify` leaves out of errors: loggers print what this returns. */
  toJSON(): object {
    return errorFields(this);
  }
}

/** Others held the lock until `waitTimeout` was over. The call holds nothing, and has no place in the queue any more. */
export class LockTimeoutError extends LockError {
  static {
    this.prototype.name = "LockTimeoutError";
  }
  declare readonly code: "LOCK_TIMEOUT";
  /** ms */
  readonly waitTimeout: number;
  /** The `owner` of the holder, or of one of them, if the backend told it. */
  readonly holder: string | undefined;

  constructor(key: string, waitTimeout: number, cause?: unknown, holder?: string) {
    const held = holder === undefined ? "" : `: ${JSON.stringify(holder)} holds it`;
    super("LOCK_TIMEOUT", `"${key}" was not free within ${waitTimeout} ms${held}`, key, cause);
    this.waitTimeout = waitTimeout;
    this.holder = holder;
  }
}

/**
 * The hold ended before its holder gave it up. If a `withLock` task returned nevertheless, `result` is its value
 * (`"result" in error`).
 */
export class LockLostError extends LockError {
  static {
    this.prototype.name = "LockLostError";
  }
  declare readonly code: "LOCK_LOST";
  declare readonly result?: unknown;
  /** true in the reason of `lock.signal` after `forceRelease`: others wait a little for the holder to stop its work and release the lock. */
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

/** The calling async context holds this key already, and did not ask for `reentrant`: the call would wait for itself. */
export class LockReentryError extends LockError {
  static {
    this.prototype.name = "LockReentryError";
  }
  declare readonly code: "LOCK_REENTRY";

  constructor(key: string, { upgrade = false }: { readonly upgrade?: boolean } = {}) {
    const held = upgrade
      ? `"${key}" is held shared by the withLock this call runs in: to take it exclusively would wait for itself; ask for exclusive first and downgrade()`
      : `"${key}" is held by the withLock this call runs in: waiting for it would never end; reentrant: true shares that hold`;
    super("LOCK_REENTRY", held, key);
  }
}

/** The options of `LockBackendError`. */
export interface LockBackendErrorOptions {
  readonly key?: string | undefined;
  readonly cause?: unknown;
  /** true: the same call may succeed later, so calls that wait go on until `backendTimeout`. Default false. */
  readonly retryable?: boolean | undefined;
  /** true: the call certainly had no effect and will have none. Default false: nobody knows. */
  readonly noEffect?: boolean | undefined;
}

/**
 * The backend failed or did not answer. Nobody knows if the call took effect, unless `noEffect` is true. `cause` is the
 * error of the driver.
 */
export class LockBackendError extends LockError {
  static {
    this.prototype.name = "LockBackendError";
  }
  declare readonly code: "LOCK_BACKEND";
  readonly retryable: boolean;
  readonly noEffect: boolean;

  constructor(message: string, options: LockBackendErrorOptions = {}) {
    super("LOCK_BACKEND", maskedText(message, options.key), options.key, options.cause);
    this.retryable = options.retryable ?? false;
    this.noEffect = options.noEffect ?? false;
  }
}

/** `close()` was called: new calls and calls that wait reject with this. */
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
 * A value that cannot work. Names the `field`, the `value` and the `accepted` values. Of a URL, `value` has the scheme,
 * hosts, path and the names in the query only; of an object, it says only that it is one. Never longer than a line.
 */
export class LockConfigError extends LockError {
  static {
    this.prototype.name = "LockConfigError";
  }
  declare readonly code: "LOCK_CONFIG";
  readonly field: string;
  readonly value: unknown;
  readonly accepted: string;

  /** `message` replaces the usual message, for a mistake that the value alone does not explain. */
  constructor(field: string, value: unknown, accepted: string, key?: string, cause?: unknown, message?: string) {
    const [, path = field] = /: (.*)$/s.exec(field) ?? [];
    const shown =
      typeof value === "string"
        ? (asWritten(value) ?? firstLine(maskedValue(value, path, key)))
        : isSecret(path)
          ? "…"
          : kindOf(value);
    const place = maskedText(field);
    // The text of the accepted values may quote the value, with its credentials.
    const quotes = typeof value === "string" && value !== shown && value.length > 5;
    const wanted = maskedText(quotes ? accepted.replaceAll(value, () => String(shown)) : accepted);
    // Whoever calls `createLocks()` without `where` relies on the variable.
    const missing = field === "where" ? "DLOCK_URL" : place;
    const mistake = value === undefined ? `${missing} is not set` : `${place}: ${show(shown)} is not accepted`;
    const text = message === undefined ? `${mistake}; expected ${wanted}` : maskedText(message);
    super("LOCK_CONFIG", text, key === undefined ? key : beginning(key), cause);
    this.field = place;
    this.value = typeof shown === "string" ? beginning(shown) : shown;
    this.accepted = wanted;
  }

  /**
   * Returns the same error with the place of the field before its name: `file: `, or the path of the object that it is
   * in.
   */
  within(place: string): LockConfigError {
    const field = place.endsWith(" ") ? `${place}${this.field}` : `${place}.${this.field}`;
    return new LockConfigError(field, this.value, this.accepted, this.key, this.cause);
  }
}

/** Returns the names of the classes that the object is an instance of. */
function namesOf(object: object): readonly unknown[] {
  const prototype = Object.getPrototypeOf(object) as { readonly name?: unknown } | null;
  return prototype === null ? [] : [prototype.name, ...namesOf(prototype)];
}

/** True for an error of dlock, of this copy of the package or of another one. */
export function isLockError(error: unknown): error is LockError {
  try {
    return isError(error) && isLockErrorCode(fieldOf(error, "code"));
  } catch {
    return false;
  }
}

interface ErrorsByCode {
  readonly LOCK_CONFIG: LockConfigError;
  readonly LOCK_TIMEOUT: LockTimeoutError;
  readonly LOCK_REENTRY: LockReentryError;
}

/** True for the error with this code, of any copy of the package: each copy has classes of its own. */
export function hasCode<Code extends keyof ErrorsByCode>(error: unknown, code: Code): error is ErrorsByCode[Code] {
  return isLockError(error) && error.code === code;
}

/** True if the same call may succeed later. */
export function isRetryable(error: unknown): boolean {
  return fieldOf(error, "retryable") === true;
}

/** True if the call that rejected with this error certainly had no effect, as one with a wrong configuration. */
export function hadNoEffect(error: unknown): boolean {
  return fieldOf(error, "noEffect") === true || hasCode(error, "LOCK_CONFIG");
}

/** Returns the error itself if it is one of dlock, otherwise a `LockBackendError` with it as the cause. */
export function asLockError(error: unknown, key?: string): LockError {
  if (isLockError(error)) return error;
  const about = key === undefined ? "" : ` about "${key}"`;
  return new LockBackendError(`the backend failed${about}: ${messageOf(error)}`, {
    key,
    cause: error,
    retryable: isRetryable(error),
  });
}
