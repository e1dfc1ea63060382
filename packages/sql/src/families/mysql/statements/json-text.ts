/**
 * Returns a text as it stands in the JSON of a statement: its bytes, as hex digits. `JSON_TABLE` of older versions of MariaDB, such as 10.11.5,
 * leaves the escapes in a string, which would make another key or label of it.
 */
export function textInJson(text: string): string {
  return Buffer.from(text).toString("hex");
}

/** Returns the column of `JSON_TABLE` for such a member of each object. `UNHEX` gives its bytes back. */
export function hexColumn(name: string, member: string): string {
  return `${name} TEXT CHARACTER SET ascii PATH '$.${member}'`;
}
