/**
 * Hex-encodes a string for use in a JSON binding. In older MariaDB versions, such as 10.11.5, `JSON_TABLE` does not
 * unescape strings, which would alter keys and labels.
 */
export function encodeForJson(text: string): string {
  return Buffer.from(text).toString("hex");
}

/** Returns the `JSON_TABLE` column definition for a hex-encoded property. Use `UNHEX` to decode its value. */
export function hexColumn(name: string, member: string): string {
  return `${name} TEXT CHARACTER SET ascii PATH '$.${member}'`;
}
