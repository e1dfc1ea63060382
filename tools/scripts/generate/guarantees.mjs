// Generates the tables of features and guarantees in the manual, and their copy in core, from the
// providers themselves; none of them connects. With `--check`, it writes nothing and fails if a file is out of date.
import { missingFeatures, openProviders } from "@dlock/core";
import { between, update } from "./generated-file.mjs";

const known = [
  { name: "memory", url: "memory:" },
  { name: "redis", url: "redis://localhost" },
  { name: "redis+sentinel", url: "redis+sentinel://localhost/main" },
  { name: "redis+cluster", url: "redis+cluster://localhost" },
  { name: "redis+quorum", url: "redis+quorum://a,b,c" },
  { name: "zookeeper", url: "zookeeper://localhost/locks" },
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

/** These options and combinations have fewer features than their plain backends. */
const variants = [
  { name: "redis with `order=none`", url: "redis://localhost?order=none" },
  { name: "redis with a Redisson layout", url: "redis://localhost?layout=redisson" },
  { name: "zookeeper with `order=none`", url: "zookeeper://localhost/locks?order=none" },
  { name: "SQL (`version`) with `queue=false`", url: "postgres://localhost/db?queue=false" },
  { name: "a migration (if both of its backends have the feature)", migrate: { from: "memory:old", to: "memory:new" } },
];

async function examine({ name, ...entry }) {
  const { providers, combined, close } = await openProviders(entry, { emit: () => {} });
  const [{ provider }] = [...combined, ...providers];
  const row = { name, guarantees: provider.guarantees, lacks: missingFeatures(provider) };
  await close();
  return row;
}

/** Backends with the same cells share a row. */
function tableOf(backends, headers, cellOf) {
  const alike = new Map();
  for (const row of backends) {
    const cells = headers.map((header) => cellOf(row, header)).join(" | ");
    alike.set(cells, [...(alike.get(cells) ?? []), row.name]);
  }
  return [
    `| Backend | ${headers.map((header) => (/^[a-z]/.test(header) ? `\`${header}\`` : header)).join(" | ")} |`,
    `|${" --- |".repeat(headers.length + 1)}`,
    ...[...alike].map(([cells, group]) => `| ${group.join(", ")} | ${cells} |`),
  ];
}

const rows = await Promise.all(known.map(examine));
const features = ["readers", "semaphores", "cooldowns", "tickets", "downgrade", "wantedSignal"];
// A column for each feature would not fit the site's page.
const featureTable = tableOf(
  [...rows, ...(await Promise.all(variants.map(examine)))].map((row) => ({
    ...row,
    name: row.name.replace(/ (advisory|for-update|version)$/, " (`$1`)"),
  })),
  ["Has", "Lacks"],
  ({ lacks }, header) => {
    const listed = features.filter((feature) => lacks.includes(feature) === (header === "Lacks"));
    return listed.map((feature) => `\`${feature}\``).join(", ") || "none";
  },
);

const textOf = ({ guarantees }, name) => [guarantees[name]].flat().join(", ");
const names = Object.keys(rows[0].guarantees);
const common = names.filter((name) => rows.every((row) => textOf(row, name) === textOf(rows[0], name)));
const columns = names.filter((name) => !common.includes(name));
const table = [
  // The table of features already shows the modes.
  ...tableOf(
    rows,
    columns.filter((name) => name !== "modes"),
    textOf,
  ),
  ...common.flatMap((name) => ["", `All of them have \`${name}: "${textOf(rows[0], name)}"\`.`]),
];

const kinds = rows.map(({ name, guarantees }) => [name, ...columns.map((column) => guarantees[column])]);
const missing = Object.fromEntries(
  rows.filter(({ lacks }) => lacks.length > 0).map(({ name, lacks }) => [name, lacks]),
);
const fields = names.map((name) =>
  common.includes(name) ? `${name}: ${JSON.stringify(rows[0].guarantees[name])}` : name,
);
const data = `// Written by tools/scripts/generate/guarantees.mjs from the providers themselves: "npm run generate".
import type { Feature } from "../contract/features.js";
import type { Guarantees } from "../contract/guarantees.js";

const table = ${JSON.stringify(kinds)} as const;

const missing: Readonly<Record<string, readonly Feature[]>> = ${JSON.stringify(missing)};

/** The guarantees and the missing features of every kind of backend that dlock knows. */
export const knownBackends: readonly { readonly name: string; readonly guarantees: Guarantees; readonly lacks: readonly Feature[] }[] = table.map(
  ([name, ${columns.join(", ")}]) => ({ name, lacks: missing[name] ?? [], guarantees: { ${fields.join(", ")} } }),
);
`;

await update("packages/core/src/backends/known-backends.ts", () => data);
await update("docs/choosing-a-backend.md", between("features", featureTable));
await update("docs/configuration.md", between("guarantees", table));
