import { readFileSync } from "node:fs";

/** The named definitions in the configuration file's JSON schema. */
export const { definitions } = JSON.parse(readFileSync("packages/core/config.schema.json", "utf8"));

/** Returns a table row for each property of a schema object: its name, type, default and description. */
export function rowsOf({ properties }, prefix = "") {
  return Object.entries(properties)
    .filter(([, schema]) => schema !== false)
    .map(([name, schema]) => {
      const option = resolved(schema);
      const { description } = { ...option, ...schema };
      const defaultValue = option.default === undefined ? "" : code(option.default);
      return [prefix + name, typeOf(option), defaultValue, description.replaceAll(/[*_|<]/g, "\\$&")];
    });
}

function resolved(schema) {
  return schema.$ref === undefined ? schema : definitions[schema.$ref.split("/").at(-1)];
}

function typeOf(option) {
  const { type, enum: values, anyOf, minimum, maximum, description = "" } = option;
  if (values !== undefined) return values.map(code).join(", ");
  if (anyOf !== undefined) return [...new Set(anyOf.map((variant) => typeOf(resolved(variant))))].join(" or ");
  if (type === "integer") {
    // The schema has no units, so the description of a duration names its unit.
    const unit = { milliseconds: "ms", seconds: "seconds" }[/, in (\w*seconds)\b/.exec(description)?.[1]] ?? "number";
    return `${unit}, ${maximum === undefined ? `at least ${minimum}` : `${minimum} to ${maximum}`}`;
  }
  return type === "boolean" ? "`true`, `false`" : type;
}

function code(value) {
  return `\`${value}\``;
}
