// Generates the guarantees table in docs/guarantees.md and its copy in core, for `recommend`, from the providers
// themselves; none of them connects. Also generates the README's table of backends, with latencies from the benchmark
// results. With `--check`, it writes nothing and fails if a file is out of date.
import { readFileSync } from "node:fs";
import { createLocks } from "@dlock/core";
import { csvParse } from "d3-dsv";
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

const medians = csvParse(readFileSync("tools/bench/results/medians.csv", "utf8"));
const tradeOffs = [
  {
    backend: "[Redis, Valkey](docs/redis.md)",
    useCase: "High throughput, contended keys",
    drawbacks: "Eviction or a restart can lose locks",
    failover: "Can lose locks",
    latency: latencyOf("redis"),
  },
  {
    backend: "[Redis quorum](docs/combinators.md#quorum)",
    useCase: "Redis with a server down",
    drawbacks: "Three servers, no semaphores or tickets",
    failover: "Needs [delayed restarts](docs/combinators.md#restarting-a-member)",
    latency: latencyOf("redis-quorum"),
  },
  {
    backend: "[PostgreSQL](docs/sql.md)",
    useCase: "Locks in your transactions",
    drawbacks: "Extra writes, polling by default",
    failover: "Can lose locks if asynchronous",
    latency: latencyOf("postgres-version"),
  },
  {
    backend: "[MySQL, MariaDB](docs/sql.md)",
    useCase: "Locks in your transactions",
    drawbacks: "Extra writes, polling by default",
    failover: "Can lose locks",
    latency: `${latencyOf("mariadb-version")} (MariaDB)`,
  },
  {
    backend: "[MongoDB](docs/mongodb.md)",
    useCase: "Fair locks beside your documents",
    drawbacks: "Journaled writes, polling",
    failover: "Keeps locks",
    latency: latencyOf("mongodb"),
  },
  {
    backend: "[ZooKeeper](docs/zookeeper.md)",
    useCase: "Fair locks by consensus",
    drawbacks: "Lower throughput, no tickets or `ttl` per lock",
    failover: "Keeps locks",
    latency: `${latencyOf("zookeeper")}; ensemble ${latencyOf("zookeeper-ensemble")}`,
  },
  {
    backend: "[SQLite](docs/sqlite.md)",
    useCase: "One machine, no server",
    drawbacks: "Local disk only, polling in no order",
    failover: "None",
    latency: latencyOf("sqlite"),
  },
  {
    backend: "[Memory](docs/testing.md)",
    useCase: "Tests",
    drawbacks: "One process only",
    failover: "None",
    latency: latencyOf("memory"),
  },
];
const headings = {
  backend: "Backend",
  useCase: "Good for",
  drawbacks: "Drawbacks",
  failover: "Failover",
  latency: "Latency",
};
const cellsOf = (row) => Object.keys(headings).map((column) => row[column]);
const lines = [cellsOf(headings), cellsOf(headings).fill("---"), ...tradeOffs.map(cellsOf)];
await update(
  "README.md",
  between(
    "choice",
    lines.map((cells) => `| ${cells.join(" | ")} |`),
  ),
);

/** Returns the median time to acquire an uncontended lock, as the benchmarks measured it. */
function latencyOf(name) {
  const row = medians.find(
    ({ comparison, workload, subject }) => comparison === name && workload === "uncontended-1" && subject === "dlock",
  );
  return row === undefined ? "not measured" : `${Number(Number(row.p50).toPrecision(1))} ms`;
}
