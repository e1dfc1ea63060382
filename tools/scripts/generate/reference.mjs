// Generates the configuration reference from the JSON schema, which describes every option. Each provider reports which
// options it accepts and where, so an option that is missing from either side is an error. No provider connects.
// With `--check`, the script writes nothing and fails if the page is out of date.
import { createLocks } from "@dlock/core";
import { between, update } from "./generated-file.mjs";
import { definitions, rowsOf } from "./option-rows.mjs";

/** `options` names the backend's definitions in the schema. */
const backends = [
  { title: "Redis and Valkey", url: "redis://host", options: ["redis"] },
  { title: "A quorum of Redis servers", url: "redis+quorum://a,b,c", options: ["redisQuorum"] },
  { title: "PostgreSQL", url: "postgres://host/database", options: ["postgres", "postgresUrl"] },
  { title: "MySQL and MariaDB", url: "mysql://host/database", options: ["mysql", "mysqlUrl"] },
  { title: "SQLite", url: "sqlite:./locks.db", options: ["sqlite"] },
  { title: "ZooKeeper", url: "zookeeper://host/locks", options: ["zookeeper"] },
  { title: "MongoDB", url: "mongodb://host/database", options: ["mongodb"] },
];

const [{ url, adapter }, { quorum, memberTimeout }, { migrate }] = definitions.entry.anyOf.map(
  ({ properties }) => properties,
);

/** `checkFields` of core attaches the names that it accepts to its error for any other name. */
const knownFields = Symbol.for("@dlock/core/knownFields");

/** Maps each description to the first section that has it, and to its row there. Later sections link there. */
const firstUses = new Map();
const optionsByBackend = await Promise.all(backends.map(optionsOf));

await update(
  "docs/configuration-reference.md",
  between("reference", [
    ...section("Environment", rowsOf(definitions.environment)),
    ...section("Configuration file", [...rowsOf(definitions.config), ...rowsOf(definitions.defaults, "defaults.")]),
    ...section("Entry of a backend", [
      ...rowsOf({ properties: { url, adapter, quorum, memberTimeout } }),
      ...rowsOf(migrate, "migrate."),
      ...rowsOf(definitions.require, "require."),
    ]),
    ...backends.flatMap(({ title }, index) => section(title, optionsByBackend[index], ["Where"])),
  ]),
);

async function optionsOf({ url: address, options }) {
  const properties = Object.assign({}, ...options.map((name) => definitions[name].properties));
  for (const where of [`${address}?unknown=x`, { url: address, unknown: "x" }]) {
    const refusal = await refusalOf(where);
    if (isFromDriver(where, refusal)) continue;
    for (const name of refusal[knownFields]) {
      if (!(name in properties)) fail(`Core's config.schema.json lacks the option ${name} of ${address}`);
    }
  }
  const rows = rowsOf({ properties }).map(async (row) => [...row, await locationsOf(address, row[0])]);
  return Promise.all(rows);
}

/** Returns where the provider accepts an option: in the URL, in the entry, or in both. */
async function locationsOf(address, name) {
  const locations = { URL: `${address}?${name}=x`, entry: { url: address, [name]: "x" } };
  const found = [];
  for (const [place, where] of Object.entries(locations)) {
    const refusal = await refusalOf(where);
    if (refusal?.[knownFields] === undefined && !isFromDriver(where, refusal)) found.push(place);
  }
  if (found.length === 0) fail(`${address} has no option ${name}, but core's config.schema.json does`);
  return found.join(", ");
}

/** Returns the provider's error, or `undefined` if there is none. */
async function refusalOf(where) {
  try {
    await (await createLocks(where)).close();
    return undefined;
  } catch (error) {
    return error;
  }
}

/** The other options in a MongoDB URL belong to its driver, which does not list them. */
function isFromDriver(where, refusal) {
  return typeof where === "string" && where.startsWith("mongodb:") && refusal?.field === "url";
}

function section(title, rows, more = []) {
  const header = ["Name", "Type", "Default", "Description", ...more];
  const [own, repeated] = [[], []];
  for (const row of rows) {
    const [name, type, value, meaning, ...rest] = row;
    const first = firstUses.get(meaning);
    if (first === undefined) {
      firstUses.set(meaning, { anchor: title.toLowerCase().replaceAll(" ", "-"), row });
      own.push([`\`${name}\``, type, value, meaning, ...rest]);
    } else if (first.row.join() === row.join()) {
      repeated.push(`[\`${name}\`](#${first.anchor})`);
    } else {
      own.push([`\`${name}\``, type, value, `[See above](#${first.anchor})`, ...rest]);
    }
  }
  const table = [header, header.map(() => "---"), ...own].map((cells) => `| ${cells.join(" | ")} |`);
  const others = repeated.length === 0 ? [] : [`These options are the same as above: ${repeated.join(", ")}.`, ""];
  return [`## ${title}`, "", ...table, "", ...others];
}

function fail(problem) {
  console.error(problem);
  process.exitCode = 1;
}
