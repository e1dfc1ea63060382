import type { Bindings, BoundStatement } from "../../families/contract/database.js";
import type { ServerFamily } from "../../families/contract/server-family.js";
import { putSchema } from "../../families/tables/schema-prefix.js";

/**
 * Replaces `{schema}` with the quoted schema, and each `:name` with the family's placeholder. The schema is also
 * available as `:schema`. In the result, `names[i]` is the binding that `values[i]` came from.
 */
export function bindStatement(
  family: ServerFamily,
  sql: string,
  callerBindings: Bindings,
  schema: string,
): BoundStatement & { readonly names: readonly string[] } {
  const isNumbered = family.hasNumberedPlaceholders;
  const bindings: Bindings = { ...callerBindings, schema };
  const values: string[] = [];
  const names: string[] = [];
  const placeholdersByName = new Map<string, string>();
  const text = sql.replaceAll(/(?<!:):([a-z]+)/g, (whole, name: string) => {
    const value = bindings[name];
    if (value === undefined) return whole;
    const existing = placeholdersByName.get(name);
    if (existing !== undefined && isNumbered) return existing;
    const elements = typeof value === "object" ? padToPowerOfTwo(value) : [String(value)];
    const placeholders = elements.map((element) => {
      names.push(name);
      values.push(element);
      return isNumbered ? `$${values.length}` : "?";
    });
    placeholdersByName.set(name, placeholders.join(", "));
    return placeholders.join(", ");
  });
  // Insert the schema last, because its name could contain something that looks like a binding.
  return { text: putSchema(text, family.quote(schema)), values, names };
}

/** Pads the array to a power of two. The server caches a plan for each distinct SQL text, and that cache is limited. */
function padToPowerOfTwo(elements: readonly string[]): readonly string[] {
  const length = 2 ** Math.ceil(Math.log2(elements.length));
  return [...elements, ...Array.from({ length: length - elements.length }, () => elements[0] ?? "")];
}
