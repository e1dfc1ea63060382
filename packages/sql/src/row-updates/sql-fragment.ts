/** A piece of SQL with bound values. Create one with `sqlFragment`. */
export class SqlFragment {
  readonly #parts: readonly string[];
  readonly #values: readonly unknown[];

  constructor(parts: readonly string[], values: readonly unknown[]) {
    this.#parts = parts;
    this.#values = values;
  }

  /** Renders the SQL text. `toPlaceholder` is called for each value and returns its placeholder. */
  write(toPlaceholder: (value: unknown) => string): string {
    const written = (value: unknown) =>
      value instanceof SqlFragment ? value.write(toPlaceholder) : toPlaceholder(value);
    return this.#parts.reduce((text, part, index) => text + written(this.#values[index - 1]) + part);
  }
}

/**
 * A template tag for a condition, or for a value that the database computes. Interpolated values are sent as
 * parameters and never become SQL, except for nested fragments.
 *
 * @example
 * ```ts
 * import { sqlFragment } from "@dlock/sql";
 *
 * const count = 3;
 * const when = sqlFragment`stock >= ${count}`;
 * const changes = { stock: sqlFragment`stock - ${count}` };
 * ```
 */
export function sqlFragment(parts: TemplateStringsArray, ...values: readonly unknown[]): SqlFragment {
  return new SqlFragment(parts, values);
}
