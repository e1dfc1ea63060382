/** Replaces each `?` in a statement with a numbered placeholder: `$1`, `$2`, and so on. */
export function numberPlaceholders(sql: string): string {
  let count = 0;
  return sql.replaceAll("?", () => {
    count += 1;
    return `$${count}`;
  });
}
