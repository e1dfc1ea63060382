import { readFileSync } from "node:fs";

/** The parts of the schema of configuration files by name. */
export const { definitions } = JSON.parse(readFileSync("packages/core/config.schema.json", "utf8"));

/** Returns a row of a table for each option that an object of the schema may have: its name, type, default and meaning. */
export function rowsOf({ properties }, prefix = "") {
  return Object.entries(properties)
    .filter(([, schema]) => schema !== false)
    .map(([name, schema]) => {
      const option = resolved(schema);
      const { description } = { ...option, ...schema };
      const given = option.default === undefined ? "" : code(option.default);
      return [prefix + name, typeOf(option), given, description.replaceAll(/[*_|<]/g, "\\$&")];
    });
}

function resolved(schema) {
  return schema.$ref === undefined ? schema : definitions[schema.$ref.split("/").at(-1)];
}

function typeOf(option) {
  const { type, enum: values, anyOf, minimum, maximum, description = "" } = option;
  if (values !== undefined) return values.map(code).join(", ");
  if (anyOf !== undefined) return [...new Set(anyOf.map((one) => typeOf(resolved(one))))].join(" or ");
  if (type === "integer") {
    // Descriptions of times begin with their unit.
    const [unit = "number"] = /^(?:ms|Seconds)\b/.exec(description) ?? [];
    return `${unit.toLowerCase()}, ${maximum === undefined ? `at least ${minimum}` : `${minimum} to ${maximum}`}`;
  }
  return { string: "text", boolean: "`true`, `false`", array: "a list", object: "an object" }[type];
}

function code(value) {
  return `\`${value}\``;
}
