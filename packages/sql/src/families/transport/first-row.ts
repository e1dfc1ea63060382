/**
 * Returns the first row of any library's query result, or `undefined` if it has no rows. Libraries variously nest the
 * rows in an array or in a `rows` property.
 */
export function firstRow(answer: unknown): object | undefined {
  if (Array.isArray(answer)) return firstRow(answer[0]);
  if (typeof answer !== "object" || answer === null) return undefined;
  return "rows" in answer ? firstRow(answer.rows) : answer;
}
