import type { Bindings, BoundStatement } from "../../families/contract/database.js";
import type { ServerFamily } from "../../families/contract/server-family.js";
import { putSchema } from "../../families/tables/schema-prefix.js";

/**
 * Replaces `{schema}` with the quoted schema, and each `:name` with the family's placeholder. The schema is also
 * available as `:schema`. In the result, `names[i]` is the binding that `values[i]` came from.
 */
export function bound(
  family: ServerFamily,
  sql: string,
  given: Bindings,
  schema: string,
): BoundStatement & { readonly names: readonly string[] } {
  const numbered = family.numbersPlaceholders;
  const bindings: Bindings = { ...given, schema };
  const values: string[] = [];
  const names: string[] = [];
  const places = new Map<string, string>();
  const text = sql.replaceAll(/(?<!:):([a-z]+)/g, (whole, name: string) => {
    const value = bindings[name];
    if (value === undefined) return whole;
    const known = places.get(name);
    if (known !== undefined && numbered) return known;
    const list = typeof value === "object" ? padded(value) : [String(value)];
    const made = list.map((one) => {
      names.push(name);
      values.push(one);
      return numbered ? `$${values.length}` : "?";
    });
    places.set(name, made.join(", "));
    return made.join(", ");
  });
  // Insert the schema last, because its name could contain something that looks like a binding.
  return { text: putSchema(text, family.quote(schema)), values, names };
}

/** Pads the array to a power of two. The server caches a plan for each distinct SQL text, and that cache is limited. */
function padded(list: readonly string[]): readonly string[] {
  const length = 2 ** Math.ceil(Math.log2(list.length));
  return [...list, ...Array.from({ length: length - list.length }, () => list[0] ?? "")];
}
