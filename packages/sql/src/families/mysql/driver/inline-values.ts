import type { BoundStatement } from "../../contract/database.js";

/** A question mark inside a quoted name or string is not a placeholder. */
const quotedOrPlaceholder = /`[^`]*`|'[^']*'|\?/g;

/**
 * Returns the statement's text with a hexadecimal literal for each value. Such a literal cannot end early, whatever the
 * value, the sql_mode or the session's character set, so nothing has to be escaped.
 */
export function inlineValues({ text, values }: BoundStatement): string {
  if (values.length === 0) return text;
  let count = 0;
  const inlined = text.replaceAll(quotedOrPlaceholder, (match) => {
    if (match !== "?") return match;
    count += 1;
    // Without the character set, the server would read the literal as a binary number where it expects a number.
    return `_utf8mb4 X'${Buffer.from(String(values[count - 1])).toString("hex")}'`;
  });
  if (count !== values.length) throw new Error(`unreachable: ${count} placeholders for ${values.length} values`);
  return inlined;
}
