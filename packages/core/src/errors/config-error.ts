import { firstLine, kindOf, placeholderOf, show, truncate } from "./display-value.js";
import { LockError } from "./lock-error.js";
import { isSecret, maskedText, maskedValue, withoutTickets } from "./masked-text.js";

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
