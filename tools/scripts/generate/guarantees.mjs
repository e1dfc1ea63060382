// Generates the guarantees table in docs/guarantees.md and its copy in core, for `recommend`, from the providers
// themselves; none of them connects. With `--check`, it writes nothing and fails if a file is out of date.
import { createLocks } from "@dlock/core";
import { between, update } from "./generated-file.mjs";

const known = [
  { name: "memory", url: "memory:" },
  { name: "redis", url: "redis://localhost" },
  { name: "redis+sentinel", url: "redis+sentinel://localhost/main" },
  { name: "redis+cluster", url: "redis+cluster://localhost" },
  { name: "redis+quorum", url: "redis+quorum://a,b,c" },
  { name: "zookeeper", url: "zookeeper://localhost" },
  ...sql("postgres", "advisory"),
  ...sql("postgres", "for-update"),
  ...sql("postgres", "version"),
  ...sql("mysql", "advisory"),
  ...sql("mysql", "for-update"),
  ...sql("mysql", "version"),
  { name: "mongodb", url: "mongodb://localhost/db" },
  { name: "mongodb replica set", url: "mongodb://localhost/db?replicaSet=rs0" },
  { name: "sqlite", url: "sqlite:./locks.db" },
];

function sql(database, strategy) {
  return [{ name: `${database} ${strategy}`, url: `${database}://localhost/db?strategy=${strategy}` }];
}

const rows = await Promise.all(
  known.map(async ({ name, url }) => {
    const locks = await createLocks(url);
    await locks.close();
    return { name, guarantees: locks.guarantees };
  }),
);

const textOf = ({ guarantees }, name) => [guarantees[name]].flat().join(", ");
const names = Object.keys(rows[0].guarantees);
const common = names.filter((name) => rows.every((row) => textOf(row, name) === textOf(rows[0], name)));
const columns = names.filter((name) => !common.includes(name));
/** Backends with the same guarantees share a row. */
const alike = new Map();
for (const row of rows) {
  const cells = columns.map((name) => textOf(row, name)).join(" | ");
  alike.set(cells, [...(alike.get(cells) ?? []), row.name]);
}
const table = [
  `| backend | ${columns.join(" | ")} |`,
  `|${" --- |".repeat(columns.length + 1)}`,
  ...[...alike].map(([cells, backends]) => `| ${backends.join(", ")} | ${cells} |`),
  ...common.flatMap((name) => ["", `All of them have \`${name}: "${textOf(rows[0], name)}"\`.`]),
];

const kinds = rows.map(({ name, guarantees }) => [name, ...columns.map((column) => guarantees[column])]);
const fields = names.map((name) =>
  common.includes(name) ? `${name}: ${JSON.stringify(rows[0].guarantees[name])}` : name,
);
const data = `// Written by tools/scripts/generate/guarantees.mjs from the providers themselves: "npm run generate".
import type { Guarantees } from "../contract/guarantees.js";

const table = ${JSON.stringify(kinds)} as const;

/** The guarantees of every kind of backend that dlock knows, the fastest first. */
export const knownBackends: readonly { readonly name: string; readonly guarantees: Guarantees }[] = table.map(
  ([name, ${columns.join(", ")}]) => ({ name, guarantees: { ${fields.join(", ")} } }),
);
`;

await update("packages/core/src/backends/known-backends.ts", () => data);
await update("docs/guarantees.md", between("guarantees", table));
