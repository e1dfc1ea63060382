/**
 * Like `instanceof Error`, but also matches errors from another realm. Jest gives tests their own `Error` class, which
 * Node's errors do not extend.
 */
export function isError(value: unknown): value is Error {
  return value instanceof Error || Object.prototype.toString.call(value) === "[object Error]";
}
