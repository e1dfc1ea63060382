import { flatRows } from "./flat-rows.js";

/**
 * Returns the first row of any library's query result, or `undefined` if it has no rows. Libraries variously nest the
 * rows in an array or in a `rows` property.
 */
export function firstRow(result: unknown): object | undefined {
  if (Array.isArray(result)) {
    const [first, fields] = result as readonly unknown[];
    return firstRow(Array.isArray(first) ? flatRows(first, fields) : first);
  }
  if (typeof result !== "object" || result === null) return undefined;
  return "rows" in result ? firstRow(result.rows) : result;
}
