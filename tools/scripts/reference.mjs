// Writes the reference of the configuration from its schema, which has the meaning of every option. The providers themselves say which options
// they know, and where: one that only they or only the schema has is an error. `--check` writes nothing and fails when the page is stale. No
// provider connects.
import { createLocks } from "@dlock/core";
import { between, update } from "./generated-file.mjs";
import { definitions, rowsOf } from "./option-rows.mjs";

/** `options`: the names of their parts of the schema. */
const backends = [
  { title: "Redis and Valkey", url: "redis://host", options: ["redis"] },
  { title: "A quorum of Redis servers", url: "redis+quorum://a,b,c", options: ["redisQuorum"] },
  { title: "PostgreSQL", url: "postgres://host/database", options: ["postgres", "postgresUrl"] },
  { title: "MySQL and MariaDB", url: "mysql://host/database", options: ["mysql", "mysqlUrl"] },
  { title: "SQLite", url: "sqlite:./locks.db", options: ["sqlite"] },
  { title: "ZooKeeper", url: "zookeeper://host", options: ["zookeeper"] },
  { title: "MongoDB", url: "mongodb://host/database", options: ["mongodb"] },
];

const [{ url, adapter }, { quorum, memberTimeout }, { migrate }] = definitions.entry.anyOf.map(
  ({ properties }) => properties,
);

/** The other options in a MongoDB URL belong to its driver, which does not list them. */
const refusedByDriver = /^a MongoDB connection string/;

/** The section in which each meaning stands. Later sections link to it. */
const explained = new Map();
const optionsByBackend = await Promise.all(backends.map(optionsOf));

await update(
  "docs/configuration-reference.md",
  between("reference", [
    ...section("Environment", rowsOf(definitions.environment)),
    ...section("Configuration file", rowsOf(definitions.config)),
    ...section("Entry of a backend", [
      ...rowsOf({ properties: { url, adapter, quorum, memberTimeout } }),
      ...rowsOf(migrate, "migrate."),
      ...rowsOf(definitions.require, "require."),
    ]),
    ...backends.flatMap(({ title }, index) => section(title, optionsByBackend[index], ["where"])),
  ]),
);

async function optionsOf({ url: address, options }) {
  const properties = Object.assign({}, ...options.map((name) => definitions[name].properties));
  for (const where of [`${address}?unknown=x`, { url: address, unknown: "x" }]) {
    const refusal = await refusalOf(where);
    if (refusedByDriver.test(refusal)) continue;
    const [, names] = /^only (.+)/.exec(refusal);
    for (const name of names.split(", ")) {
      if (!(name in properties)) fail(`config.schema.json of core lacks the option ${name} of ${address}`);
    }
  }
  const rows = rowsOf({ properties }).map(async (row) => [...row, await placesOf(address, row[0])]);
  return Promise.all(rows);
}

/** Returns the places in which the provider knows an option. */
async function placesOf(address, name) {
  const places = { URL: `${address}?${name}=x`, entry: { url: address, [name]: "x" } };
  const found = [];
  for (const [place, where] of Object.entries(places)) {
    const refusal = await refusalOf(where);
    if (!/^(?:only |no \w+ here)/.test(refusal) && !refusedByDriver.test(refusal)) found.push(place);
  }
  if (found.length === 0) fail(`${address} has no option ${name}, but config.schema.json of core does`);
  return found.join(", ");
}

/** Returns what a provider says that it accepts instead; empty if it accepts everything. */
async function refusalOf(where) {
  try {
    await (await createLocks(where)).close();
    return "";
  } catch ({ accepted }) {
    return accepted;
  }
}

function section(title, rows, more = []) {
  const header = ["name", "type", "default", "meaning", ...more];
  const named = rows.map(([name, type, value, meaning, ...rest]) => {
    const above = explained.get(meaning);
    if (above === undefined) explained.set(meaning, title.toLowerCase().replaceAll(" ", "-"));
    return [`\`${name}\``, type, value, above === undefined ? meaning : `[above](#${above})`, ...rest];
  });
  const table = [header, header.map(() => "---"), ...named].map((cells) => `| ${cells.join(" | ")} |`);
  return [`## ${title}`, "", ...table, ""];
}

function fail(problem) {
  console.error(problem);
  process.exitCode = 1;
}
