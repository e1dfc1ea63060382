// Writes the type of the backends' options from the configuration schema. reference.mjs compares that schema with the
// options that the providers accept, so the type cannot drift from the adapters.
import { update } from "./generated-file.mjs";
import { definitions } from "./option-rows.mjs";

const resolve = (schema) => (schema.$ref === undefined ? schema : definitions[schema.$ref.split("/").at(-1)]);

/** Every option of every built-in backend. A backend goes by the first URL scheme that selects it. */
const options = definitions.entry.anyOf[0].allOf.flatMap((rule) => {
  const [scheme] = /\w+(?:\+\w+)?/.exec(rule.if.properties.url.pattern.replaceAll("\\", ""));
  return Object.entries(resolve(rule.then).properties)
    .filter(([, schema]) => schema !== false)
    .map(([name, schema]) => ({ ...resolve(schema), ...schema, name, scheme }));
});

function typesOf({ name, type, enum: values, anyOf }) {
  // A duration may be text in a file, but it is a number in code.
  if (anyOf?.some(({ $ref }) => $ref === "#/definitions/durationText")) return ["number"];
  if (values !== undefined) return values.map((value) => JSON.stringify(value));
  // JSON has no functions, so the schema cannot express that a password may be one.
  if (/password$/i.test(name)) return ["Secret"];
  if (type === "integer") return ["number"];
  if (["string", "boolean", "object"].includes(type)) return [type];
  throw new Error(`The option ${name} in config.schema.json has a type that backend-options.mjs cannot translate.`);
}

function descriptionOf({ description, default: value }) {
  return value === undefined ? description : `${description} Default: \`${JSON.stringify(value)}\`.`;
}

/** Returns the declaration of an option, with one paragraph for each meaning that it has. */
function declare(name) {
  const uses = options.filter((option) => option.name === name);
  const paragraphs = [...new Set(uses.map(descriptionOf))].map((meaning) => {
    const schemes = uses.filter((use) => descriptionOf(use) === meaning).map(({ scheme }) => `\`${scheme}:\``);
    const lines = `${meaning} For ${schemes.join(", ")} URLs.`.match(/\S.{0,113}(?= |$)/g);
    return lines.map((line) => ` * ${line}`).join("\n");
  });
  const types = [...new Set(uses.flatMap(typesOf))];
  const needed = types.includes("string") ? types.filter((each) => !each.startsWith('"')) : types;
  const type = [...needed, "undefined"].join(" | ");
  return `/**\n${paragraphs.join("\n *\n")}\n */\nreadonly ${JSON.stringify(name)}?: ${type};`;
}

await update(
  "packages/core/src/config/backend-options.ts",
  () => `// Written by npm run generate from config.schema.json. Do not edit.
import type { Secret } from "../adapter-kit/client/secret.js";

/** The options of the built-in backends. \`createLocks\` rejects an option that the backend of the URL does not have. */
export interface BackendOptions {
${[...new Set(options.map(({ name }) => name))].map(declare).join("\n")}
}
`,
);
