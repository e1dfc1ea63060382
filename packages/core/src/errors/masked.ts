import { isLockErrorCode } from "./error-code.js";
import { isError } from "./thrown-values.js";
import { isSecret, maskedText, maskedValue } from "./masked-text.js";

const hidden = "…";
/** Deeper than loggers print by default, and deeper than errors are nested in practice. */
const maxDepth = 10;
/** The placeholder for a field whose getter throws. */
const unreadable = Symbol("unreadable");
/** The methods with which an error can customize how it is printed, and so reveal data that is not in its fields. */
const printMethods = ["toJSON", Symbol.for("nodejs.util.inspect.custom")];
/** Redis commands whose arguments may contain passwords. */
const loginCommands = /^(?:auth|hello|acl|config)$/i;
const urlFields = /(?:^|\.)(?:ur[il]|href|dsn|connection_?string)$/i;
const hostFields = /(?:^|\.)host(?:name)?$/i;

/**
 * Masks anything that resembles a credential in a third-party value, such as a driver's error. Returns the value itself
 * if it contains no secrets, and a masked copy otherwise. All nested fields are checked, because loggers print them
 * too. Never throws: whatever cannot be read is hidden.
 */
export function masked<Value>(value: Value): Value {
  if (!hasSecrets(value, "", new Set(), 0)) return value;
  const result = copy(value, "", new Map(), 0);
  // If the whole object had to be hidden, return an error and not a string, because callers expect a `message`.
  return (
    result === hidden && typeof value === "object" ? new Error("an error that cannot be shown") : result
  ) as Value;
}

/** Returns an error's message, or the string form of any other thrown value. Never throws. */
export function messageOf(error: unknown): string {
  try {
    if (!isError(error)) return String(error);
    if (error.message !== "") return String(error.message);
    // When all addresses of a host fail, Node throws an `AggregateError` with an empty message.
    const { errors, code } = error as { readonly errors?: readonly unknown[]; readonly code?: string };
    return errors?.map(messageOf).join("; ") || (code ?? error.name);
  } catch {
    return "an error that cannot be shown";
  }
}

function hasSecrets(value: unknown, name: string, seen: Set<unknown>, depth: number): boolean {
  if (typeof value === "string") return shown(value, name) !== value;
  if (!isObject(value)) return value === unreadable || (typeof value === "number" && isSecretName(name));
  if (seen.has(value)) return false;
  seen.add(value);
  if (isSecretName(name)) return true;
  try {
    if (ArrayBuffer.isView(value) || isDlockError(value)) return false;
    if (isUrl(value)) return hasSecrets(value.toString(), name, seen, depth);
    if (depth >= maxDepth || (isError(value) && printMethods.some((method) => method in value))) return true;
    return entries(value).some(
      ([field, item]) => maskedField(field) !== field || hasSecrets(item, nameIn(value, field), seen, depth + 1),
    );
  } catch {
    return true;
  }
}

function copy(value: unknown, name: string, copies: Map<unknown, unknown>, depth: number): unknown {
  if (typeof value === "string") return shown(value, name);
  if (!isObject(value)) return hasSecrets(value, name, new Set(), depth) ? hidden : value;
  if (isSecretName(name)) return hidden;
  if (copies.has(value)) return copies.get(value);
  try {
    if (ArrayBuffer.isView(value) || isDlockError(value)) return value;
    if (isUrl(value)) return shown(value.toString(), name);
    const target = depth < maxDepth ? emptyLike(value) : undefined;
    // Objects such as sockets and clients have private fields and cannot be copied, so keep or hide them whole.
    if (target === undefined) return hasSecrets(value, name, new Set(), depth) ? hidden : value;
    copies.set(value, target);
    for (const [field, item] of entries(value)) {
      const { enumerable = false } = Object.getOwnPropertyDescriptor(value, field) ?? {};
      define(target, maskedField(field), copy(item, nameIn(value, field), copies, depth + 1), enumerable);
    }
    return target;
  } catch {
    return hidden;
  }
}

function define(target: object, field: Field, value: unknown, enumerable: boolean): void {
  Object.defineProperty(target, field, { value, enumerable, writable: true, configurable: true });
}

/**
 * Creates an empty object with the same prototype, so that `instanceof` still works on the copy. Returns `undefined`
 * for a class that cannot be copied.
 */
function emptyLike(value: object): object | undefined {
  if (Array.isArray(value)) return [];
  const prototype: unknown = Object.getPrototypeOf(value);
  if (!isError(value)) return prototype === Object.prototype || prototype === null ? {} : undefined;
  const error = Object.setPrototypeOf(new Error(), prototype as object) as Error;
  for (const method of printMethods) {
    if (method in error) define(error, method, undefined, false);
  }
  return error;
}

type Field = string | symbol;

/**
 * Returns all own fields of an object, including non-enumerable ones. For an error, it also reads the getters of its
 * class, because they would not work on a copy.
 */
function entries(value: object): readonly (readonly [field: Field, item: unknown])[] {
  if (value instanceof Set) return [...value].map((item) => ["", item]);
  if (value instanceof Map || Reflect.get(value, Symbol.toStringTag) === "Headers") {
    const pairs = [...(value as ReadonlyMap<unknown, unknown>)];
    return pairs.flatMap(([key, item]) => [["", key] as const, [typeof key === "string" ? key : "", item] as const]);
  }
  const own = Reflect.ownKeys(value).filter((field) => !(Array.isArray(value) && field === "length"));
  const fields = new Set(isError(value) ? [...own, ...getters(value)] : own);
  return [...fields].map((field) => [field, read(value, field)]);
}

function getters(error: Error): readonly Field[] {
  const found: Field[] = [];
  for (let prototype: unknown = Object.getPrototypeOf(error); isObject(prototype) && prototype !== Error.prototype;) {
    const descriptors = Object.getOwnPropertyDescriptors(prototype);
    found.push(...Reflect.ownKeys(descriptors).filter((field) => Reflect.get(descriptors, field).get !== undefined));
    prototype = Object.getPrototypeOf(prototype);
  }
  return found.filter((field) => field !== "__proto__");
}

function read(value: object, field: Field): unknown {
  try {
    return Reflect.get(value, field);
  } catch {
    return unreadable;
  }
}

/** Masks the name of a field, because some objects use URLs as keys. */
function maskedField(field: Field): Field {
  return typeof field === "string" && /\W/.test(field) ? maskedText(field) : field;
}

/**
 * Returns the name that `isSecret` should check for a field. Fields of objects other than errors get a leading dot, so
 * that `key` counts as a secret in options but as the lock's key on an error. In an array, the previous item serves as
 * the name, because names and values may alternate.
 */
function nameIn(value: object, field: Field): string {
  const name = typeof field === "string" ? field : (field.description ?? "");
  if (Array.isArray(value)) {
    const before: unknown = value[Number(name) - 1];
    return typeof before === "string" && /^[\w-]{1,40}$/.test(before) ? `.${before}` : "";
  }
  if (name === "args" && loginCommands.test(String(read(value, "name")))) return ".credentials";
  if (name === "input" && read(value, "code") === "ERR_INVALID_URL") return ".credentials";
  return isError(value) ? name : `.${name}`;
}

function isObject(value: unknown): value is object {
  return (typeof value === "object" && value !== null) || typeof value === "function";
}

function isUrl(value: object): value is URL | URLSearchParams {
  return value instanceof URL || value instanceof URLSearchParams;
}

/** True for an error from any instance of this package. Those are masked when they are created. */
function isDlockError(value: object): boolean {
  return isError(value) && "code" in value && isLockErrorCode(value.code);
}

function isSecretName(name: string): boolean {
  return name !== "" && isSecret(name);
}

function shown(text: string, name: string): string {
  if (name === "stack") return maskedStack(text);
  if (isSecretName(name)) return hidden;
  if (hostFields.test(name)) return text.replace(/^.*(?:@|%(?:25)*40)/s, `${hidden}@`);
  return urlFields.test(name) ? maskedValue(text, name) : maskedText(text);
}

/**
 * Masks a stack trace, keeping its location, message and frames. The source line that Node includes for a syntax error
 * is removed, because it may contain secrets.
 */
function maskedStack(stack: string): string {
  const framesIndex = stack.search(/\n[^\S\n]+at /);
  const [head, frames] = framesIndex < 0 ? [stack, ""] : [stack.slice(0, framesIndex), stack.slice(framesIndex)];
  const [location] = /^\S[^\n]*:\d+(?=\n)/.exec(head) ?? [];
  const caretIndex = location === undefined ? -1 : head.search(/\n[^\S\n]*\^/);
  if (caretIndex < 0) return maskedText(head) + maskedText(frames);
  const [message = ""] = /(?<=\n)\S.*/s.exec(head.slice(caretIndex + 1)) ?? [];
  return maskedText(`${location}\n${message}`) + maskedText(frames);
}
