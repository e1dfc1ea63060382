import type { Row } from "../contract/database.js";

/** Describes a column of a mysql2 result. The `table` of a computed column is empty. */
interface Field {
  readonly table: string;
  readonly name: string;
}

/**
 * Keys the rows of a mysql2 result by column name, which undoes the application's `rowsAsArray` and `nestTables`
 * settings. The rows are returned unchanged if `fields` does not come from mysql2.
 */
export function flatRows(rows: readonly unknown[], fields: unknown): readonly unknown[] {
  if (!Array.isArray(fields) || !fields.every(isField)) return rows;
  return rows.map((row) => flatRow(row as Row, fields));
}

function isField(field: unknown): field is Field {
  return "columnType" in Object(field);
}

function flatRow(row: Row, fields: readonly Field[]): Row {
  const rowOf = (read: (field: Field, index: number) => unknown) =>
    Object.fromEntries(fields.map((field, index) => [field.name, read(field, index)]));
  const [first] = fields;
  const isNested = fields.every(({ table, name }) => Object.hasOwn(Object(row[table]) as object, name));
  if (isNested) return rowOf(({ table, name }) => (row[table] as Row)[name]);
  if (Array.isArray(row) && row.length > 0) return rowOf((_, index) => row[index]);
  if (first === undefined || fields.every(({ name }) => Object.hasOwn(row, name))) return row;
  // If `nestTables` is a string, each key consists of the table, that string and the column.
  const [firstKey = ""] = Object.keys(row);
  const separator = firstKey.slice(first.table.length, -first.name.length);
  return rowOf(({ table, name }) => row[table + separator + name]);
}
