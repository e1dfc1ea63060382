import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { comparisons } from "../subjects/all-comparisons.js";
import { columns, formatFigure, formatRatio } from "./format-figure.js";
import { growthTable } from "./growth-table.js";
import {
  bareDriverTable,
  fastestPeer,
  loopbackTable,
  networkComparisons,
  networkTable,
  postgresQueueTable,
} from "./page-tables.js";
import { plotBareRatios, plotSubjects } from "./plots.js";
import { type ComparisonResult, readResult, readRows, summariesOf, writeTable } from "./results.js";
import type { Table } from "./workload-table.js";

const docs = new URL("../../../docs/", import.meta.url);

/** Writes docs/performance.md, its charts and the derived tables from the stored results. */
export function writePage(): void {
  const results = comparisons.map(({ name }) => readResult(name));
  writeTable("standing-growth", growthTable(results));
  writeFileSync(new URL("performance.md", docs), page(results));
  const root = new URL("..", docs);
  execFileSync("oxfmt", ["docs/performance.md"], { cwd: root });
  // The README also quotes the results.
  execFileSync(process.execPath, ["tools/scripts/generate.mjs"], { cwd: root });
}

/** Each section is empty if its workloads were never measured. */
function page(results: readonly ComparisonResult[]): string {
  const [node, machine] =
    results
      .flatMap(({ runs }) => runs)
      .at(-1)
      ?.environment.split("; ")
      .slice(-2) ?? [];
  return `# Performance

This page compares the throughput and latency of dlock with other lock libraries and with bare drivers, on real servers. ${headline(results)}

These figures were measured on dlock 0.4.0, and each caller reuses its key. They do not reflect the queue on a quorum, or the current code for new SQL keys, contended ZooKeeper locks and MongoDB.

_Throughput_ is the number of locks acquired and released per second. _Latency_ is the time until a caller holds the lock. _Ratio_ is dlock's throughput divided by the other library's, so dlock is faster where it is above 1. A _bare driver_ sends only the minimal commands for a lock: it has no fencing tokens, no renewal and usually no way to wait.

${acrossNetwork(results)}

## On loopback

Without a network, the client's CPU time decides. _CPU ratio_ is dlock's CPU time per lock divided by the other library's. In the contended rows, 16 clients in one process hold one key for 1 ms each. Each pair of figures shows dlock first, and the Node library in a row is the fastest one that was measured.

${markdown(loopbackTable(results), 2)}

${chart("backends", "Uncontended throughput of dlock on loopback, relative to the bare driver of each backend", plotBareRatios(results))}

${postgresQueue(results)}

${pausedServers(results)}

## Improving throughput

- Use more keys. One contended key allows one critical section at a time, so the hold time and the hand-off limit its throughput.
- For many short critical sections on one key, use [local hand-offs](locks.md#reducing-contention), which need no round trip.
- On Redis and PostgreSQL, dlock batches the concurrent calls of a process. On MySQL and MariaDB, each acquisition needs its own statement, because an update returns only one token there. Prefer the \`version\` strategy on these two, which batches renewals and releases.
- On SQL, acquiring a semaphore's permit counts the other holders, so its cost grows with their number. Concurrent calls share that count.

[Sizing](sizing.md) covers the load that a large fleet puts on its server.

${scaling()}

## Method

- Each library runs in its own warmed-up processes, and the libraries take turns, so that noise affects all of them alike. Figures are medians over the rounds, and ratios compare results from the same round. Ratios that CPU time decides can still differ by about a fifth between runs.
- Other libraries use their defaults, except that they wait without a timeout. Redisson and Curator run all their clients in one JVM, each client with its own connections.
- Clients, servers and the simulated network share one machine (${machine}, ${node}). With many calls in flight, its CPUs are the limit, so trust the ratios more than the absolute throughput. The test servers do not flush to disk, except MongoDB, whose write concern requires it. With the servers' default settings, SQL and ZooKeeper locks wait for the disk too.

[medians.csv](../tools/bench/results/medians.csv) contains every figure, and [runs.csv](../tools/bench/results/runs.csv) the command, date, machine and versions of each run. [Benchmarks](../tools/bench/README.md) explains how to repeat them and regenerate this page.
`;
}

function headline(results: readonly ComparisonResult[]): string {
  const [uncontended, contended] = ["network-1", "network-contended"].map((workload) =>
    summariesOf(results, "redis-network", workload),
  );
  const [alone, queued] = [uncontended, contended].map((summaries) => summaries?.find(({ kind }) => kind === "dlock"));
  const fastest = fastestPeer(uncontended ?? []);
  const [fairest] = (contended ?? [])
    .filter(({ kind }) => kind === "peer")
    .toSorted((a, b) => (a.p99 ?? 0) - (b.p99 ?? 0));
  if (!alone || !queued || !fastest || !fairest) return "";
  return `With Redis one network hop away, an uncontended lock takes ${formatFigure(alone, "p50")} to acquire, and dlock reaches ${formatRatio(fastest.dlockRateRatio)} times the throughput of the fastest other library (${fastest.subject}). Under contention, dlock's p99 latency is ${formatFigure(queued, "p99")}, and the lowest among the other libraries is ${formatFigure(fairest, "p99")} (${fairest.subject}).`;
}

function acrossNetwork(results: readonly ComparisonResult[]): string {
  const redis = results.find(({ comparison }) => comparison === "redis-network");
  if (redis === undefined || redis.measurements.length === 0) return "";
  const uncontended = (workload: string) =>
    markdown(networkTable(results, networkComparisons, workload, ["p50", "p99", "requests", "pingP50"]), 2);
  const allBackends = [...networkComparisons, "postgres-version", "mariadb-version", "mongodb"];
  const figures = ["p50", "p99", "maxWait", "requests", "pingP50"] as const;
  return `## Across a network

A relay between the clients and the server adds 1 ms to every round trip, as between two availability zones. _Ping_ is the median round trip that was measured through the relay during the run. _Requests_ is the number of requests that the servers handled per critical section; a script counts as one.

### Uncontended, one call at a time

One caller acquires and releases its lock in a loop, so the number of round trips decides.

${uncontended("network-1")}

### Uncontended, 64 calls in flight

One process runs 64 callers, each with its own key. Their round trips overlap, so CPU time decides.

${uncontended("network-64")}

### Contended

Sixteen processes contend for one key and hold it for 5 ms.

${markdown(networkTable(results, allBackends, "network-contended", figures), 2)}

Libraries that poll give the lock to the caller that happens to try first, which is often the previous holder. That keeps their median latency low while other callers starve, some of them for the whole measurement. On Redis and ZooKeeper, dlock serves waiters in FIFO order, so each caller waits for the others once. redlock 5 has no row on the quorum because it did not finish: after a split vote, its waiters block each other until their locks expire.

${chart("redis-p99", "The p99 latency of a contended lock on Redis", plotSubjects(redis, ["network-contended"], "p99"))}

### Compared with the bare driver

These are uncontended locks, one at a time except in the last column. Each pair of figures shows dlock first and the bare driver second. _Round trips_ covers acquiring and releasing, so it shows what a slower network would cost.

${markdown(bareDriverTable(results), 1)}`;
}

function postgresQueue(results: readonly ComparisonResult[]): string {
  const table = postgresQueueTable(results);
  if (table.length === 1) return "";
  return `### The queue on PostgreSQL

[The queue](sql.md#waiting) prevents starvation. Here 16 clients hold one key for 5 ms each.

${markdown(table, 1)}`;
}

function pausedServers(results: readonly ComparisonResult[]): string {
  const dlock = summariesOf(results, "redis-quorum", "paused-1").find(({ subject }) => subject === "dlock");
  if (dlock === undefined) return "";
  return `### A quorum with unresponsive servers

[A quorum](combinators.md#quorum) grants a lock as soon as a majority has replied. With two of five Redis servers paused, the median latency is ${formatFigure(dlock, "p50")}.`;
}

function scaling(): string {
  const size = (cell = "") => columns.rate.format(Number(cell));
  const rows = readRows("growth").map(([name = "", cost, smaller, , larger, , ratio = ""]) => [
    name,
    cost === "elapsed" ? "Elapsed time" : "CPU time",
    `${size(smaller)} → ${size(larger)}`,
    ratio,
  ]);
  if (rows.length === 0) return "";
  return `## Scaling

This table from \`pnpm --filter bench growth\` shows the factor by which the cost grows with the size of the work. In the last two cases, the number of callers is fixed and the size is the number of readers per key.

${markdown([["Case", "Cost", "Size", "Factor"], ...rows], 2)}`;
}

/** Writes the chart to its file, and returns the Markdown that shows it. */
function chart(name: string, title: string, svg: string): string {
  writeFileSync(new URL(`performance-${name}.svg`, docs), svg);
  return `![${title}](performance-${name}.svg)`;
}

/** The columns after the first `textColumns` contain numbers and are aligned right. */
function markdown([titles = [], ...rows]: Table, textColumns: number): string {
  const line = (cells: readonly string[]) => `| ${cells.join(" | ")} |`;
  const alignments = titles.map((_, column) => (column < textColumns ? "---" : "---:"));
  return [titles, alignments, ...rows].map(line).join("\n");
}
