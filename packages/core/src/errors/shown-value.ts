/** Longer than any valid key or realistic URL. */
const maxLength = 2_000;

const kinds = { list: "an array", object: "an object", function: "a function" } as const;

/**
 * Replaces an object or function with a description of its type. It may contain credentials, and loggers print all
 * fields of an error.
 */
export function kindOf(value: unknown): unknown {
  if (typeof value === "function") return kinds.function;
  if (typeof value !== "object" || value === null) return value;
  return Array.isArray(value) ? kinds.list : kinds.object;
}

/** Keeps only the first line, because a user may pass a file's contents or source code instead of a URL or path. */
export function firstLine(text: string): string {
  const [line = ""] = /^.*/.exec(text) ?? [];
  return line === text ? text : `${line}…`;
}

/** Truncates an overlong string, because an invalid value can be of any size. */
export function truncate(text: string): string {
  return text.length <= maxLength ? text : `${text.slice(0, maxLength)}…`;
}

/** Formats a value for an error message. */
export function show(value: unknown): string {
  if (Object.values<unknown>(kinds).includes(value)) return value as string;
  if (typeof value === "string") return JSON.stringify(value.length > 60 ? `${value.slice(0, 57)}…` : value);
  if (typeof value === "bigint") return `${value}n`;
  return String(value);
}
