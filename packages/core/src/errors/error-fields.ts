import { fieldOf, isError } from "./thrown-values.js";

/** Deeper than any driver nests its error causes. */
const maxCauseDepth = 5;

/** Converts an error and its chain of causes to a JSON-safe object with the name, the message and the fields. */
export function errorFields(error: Error, depth = 0): object {
  const { name, message, cause } = error;
  // For a cause, keep only `code`: driver errors have many fields, and the message contains what matters.
  const fields = depth === 0 ? Object.entries(error) : [["code", fieldOf(error, "code")] as const];
  return {
    name,
    message,
    ...Object.fromEntries(fields.map(([field, value]) => [field, toJsonSafe(value)])),
    ...(isError(cause) && depth < maxCauseDepth && { cause: errorFields(cause, depth + 1) }),
  };
}

/**
 * Returns a JSON-safe copy, or `undefined` if the value cannot be serialized. An application may add any field to an
 * error, which must not make a logger throw.
 */
function toJsonSafe(value: unknown): unknown {
  try {
    const json = JSON.stringify(value, (_, item: unknown) => (typeof item === "bigint" ? String(item) : item));
    return json === undefined ? undefined : JSON.parse(json);
  } catch {
    return undefined;
  }
}
