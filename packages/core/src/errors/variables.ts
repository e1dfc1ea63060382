/**
 * Maps the value of an environment variable to its placeholder, for placeholders that make up a whole configuration
 * value.
 */
const placeholders = new Map<string, string>();

/**
 * Makes errors show the placeholder `text`, such as `${DB_URL}`, instead of the variable's value. A misconfigured
 * variable may contain a password.
 */
export function recordPlaceholder(value: string, text: string): void {
  // URLs are masked part by part, and what remains of them is more helpful than the variable's name.
  if (!value.includes("://")) placeholders.set(value, text);
}

/** Returns the placeholder that produced this value, or `undefined` if there is none. */
export function placeholderOf(value: string): string | undefined {
  return placeholders.get(value);
}
