import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { comparisons } from "../subjects/all-comparisons.js";
import { formatFigure } from "./format-figure.js";
import { medianOf, ratioOf } from "./measurement.js";
import {
  figure,
  handoffTable,
  lookUp,
  overloadTable,
  quietTable,
  sizingTable,
  stripesTable,
  subjectTable,
  summaryTable,
  throughput,
} from "./page-tables.js";
import { plotSubjects } from "./plots.js";
import { type ComparisonResult, readResult, readRows } from "./results.js";
import type { Table } from "./workload-table.js";

const root = new URL("../../../", import.meta.url);

/** Writes the manual's page, the full tables and their chart from the stored results. */
export function writePage(): void {
  const results = comparisons.map(({ name }) => readResult(name));
  const pages = {
    "docs/performance.md": [
      summary,
      () => written("Compared with other libraries", "Improving throughput"),
      advice,
      () => written("Hot keys"),
    ],
    "tools/bench/RESULTS.md": [
      introduction,
      uncontended,
      contended,
      service,
      stripes,
      flushes,
      loopback,
      overload,
      quietService,
      sizing,
      method,
    ],
  };
  for (const [path, sections] of Object.entries(pages)) {
    writeFileSync(new URL(path, root), sections.map((section) => section(results)).join("\n\n"));
  }
  execFileSync("oxfmt", Object.keys(pages), { cwd: root });
}

function summary(results: readonly ComparisonResult[]): string {
  return `# Performance

This is dlock's latency and throughput with its default settings, for one process whose server is a 1 ms round trip away:

${markdown(summaryTable(results), 1)}

The figures come from ${machineOf(results)}.

- **For an occasional lock, choose by [guarantees](configuration.md#guarantees-by-backend), not by speed.** By default, a free key takes one round trip to acquire on every backend. SQL and ZooKeeper were measured without [disk flushes](../tools/bench/RESULTS.md#disk-flushes), so expect less from them in production. MongoDB was measured with flushes.
- **For many keys at once,** choose Redis or SQL. The concurrent calls of a process share requests there, as they do on MongoDB.
- **For a hot key with several callers in each process,** as in a web server, choose Redis or SQL, where [one request passes the lock on](locks.md#the-order-of-waiters). [Local hand-offs](#local-hand-offs) are faster still, on any backend.
- **For a hot key with very short holds and one caller in each process,** choose Redis, ZooKeeper or the \`advisory\` strategy of SQL. On MongoDB and with the default SQL strategy, waiters poll, which takes more requests and is slow for [short holds](../tools/bench/RESULTS.md#short-holds).`;
}

function quietService(): string {
  const rows = readRows("quiet");
  const importMs = Math.round(medianOf(rows.map(([, ms]) => Number(ms))) ?? Number.NaN);
  return `## A quiet service

Importing \`@dlock/core\` takes ${importMs} ms. The time to the _first lock_ includes that, the import of the adapter and its driver, and connecting on loopback. The other columns show **open connections / requests per minute** at the default settings. A process _stands by_ while another is the [leader](../../docs/leader.md).

${markdown(quietTable(rows), 1)}

On MongoDB and [with \`version\`](../../docs/sql-strategies.md#waiting), a waiter polls more often during its first minute. On a quorum, it votes more often during its first 20 seconds. The times are medians of five new processes. The relay counts requests for two minutes, after a client has been in its state for 80 seconds, and connections at the end.`;
}

function introduction(): string {
  return `# Benchmark results

These are the tables behind the manual's page on [performance](../../docs/performance.md).

_Throughput_ is the number of locks acquired and released per second, and _latency_ is the time until a caller holds the lock. _Ratio_ is the throughput of the backend's first row divided by that of the row, so dlock is faster where it is above 1. A _bare driver_ sends only the minimal commands for a lock, such as an insert and a delete: it has no fencing tokens, no renewal and usually no way to wait.`;
}

function uncontended(results: readonly ComparisonResult[]): string {
  const rates = subjectTable(results, "network-1", [
    ...throughput("1 in flight", "network-1"),
    ...throughput("64 in flight", "network-64"),
  ]);
  const trips = subjectTable(results, "round-trips", [
    figure("New key", "round-trips", "acquireTrips"),
    figure("First lock of a new client", "round-trips", "firstLockTrips"),
  ]).map((row) => row.toSpliced(1, 1));
  return `## Uncontended locks

This is the throughput at a 1 ms round trip. Every lock has a new key, like \`order:<id>\`. With one call in flight, round trips decide. With more, they overlap, so CPU time and connections decide.

${markdown(rates, 2)}

The quorum is measured as it runs in production: its members are no longer [doubted](../../docs/redis-quorum.md#restarting-a-member), and each of the 16,384 hash slots has its token counter. On new members, the first lock in a slot takes a second round trip to create that counter.

On a slower network, count the round trips that a caller waits for. The first lock includes the login, but not the TCP and TLS handshakes.

${markdown(trips, 1)}`;
}

function contended(results: readonly ComparisonResult[]): string {
  const workload = "network-contended";
  const table = subjectTable(results, workload, [
    ...throughput("Throughput", workload),
    figure("p50 latency", workload, "p50"),
    figure("p99 latency", workload, "p99"),
    figure("Requests", workload, "requests"),
    figure("Hand-off", workload, "handOff"),
  ]);
  return `## Contended locks

Sixteen clients contend for one key at a 1 ms round trip, and hold it for 1 to 9 ms. _Requests_ is what the servers received per lock. _Hand-off_ is the mean time from a call to release until a caller holds the lock again.

${markdown(table, 2)}

Without a queue, the lock goes to the caller that happens to try first, which is often the previous holder. That keeps the throughput high and the hand-off and the median latency low while other callers starve, some of them for the whole round. In a queue, each caller waits for the others once. redlock 5 has no row on the quorum because it does not finish: after a split vote, its waiters block each other until their locks expire.

${chart("redis-p99", "The p99 latency of a contended lock on Redis", plotSubjects(readResult("redis"), [workload], "p99"))}

### Short holds

A queue costs the most when holds are short. Here the 16 clients hold the key for 1 ms each, on loopback.

${markdown(subjectTable(results, "clients-16", [...throughput("Throughput", "clients-16"), figure("Longest wait", "clients-16", "maxWait")]), 2)}`;
}

function service(results: readonly ComparisonResult[]): string {
  const table = (workload: string): string => {
    const shown = [
      ...throughput("Throughput", workload),
      figure("p50 latency", workload, "p50"),
      figure("p99 latency", workload, "p99"),
      figure("Requests", workload, "requests"),
    ];
    return markdown(subjectTable(results, workload, shown), 2);
  };
  return `## Several callers in each process

A web server has many callers. Here four instances with 16 callers each contend for one key at a 1 ms round trip, and hold it for 1 to 9 ms. \`local: 4\` stands for the option [\`handoff: { local: 4 }\`](../../docs/performance.md#local-hand-offs).

${table("service")}

With holds of 1 ms:

${table("service-short")}

These are medians of three 2-second rounds. The callers start within the 200 ms before a round, and the round fails if two holds overlap. Calls that still wait at the end of a round count with their whole wait, but no new calls compete with them, so the p99 latency of a library without a queue depends on the length of the round.`;
}

function stripes(results: readonly ComparisonResult[]): string {
  return `## Striped locks

A burst of 200 buyers arrives in one process, whose Redis is a 1 ms round trip away. Each buyer holds one lock, or [any stripe](../../docs/performance.md#striped-locks-one-for-each-segment), for 20 ms. _Gain_ is the rate of sales divided by that with one lock. Redis counts the requests, each of which runs one script. The figures are medians of three bursts.

${markdown(stripesTable(results), 1)}`;
}

function overload(): string {
  return `## Overload

This table shows what happens when one process [makes more calls than it can complete](../../docs/performance.md#overload). Every call has a new key, the server is on loopback, and each figure comes from one run. With one Redis server, the process's CPU is the limit, so its surge and its recoveries vary widely between runs.

${markdown(overloadTable(readRows("overload")), 1)}

- _Capacity_ is the throughput with 64 callers. _Burst_ and _Surge_ are shares of it.
- The burst makes 10,000 calls at once, without a \`waitTimeout\`. _Failed calls_ counts those that rejected.
- The surge offers three times the capacity for ten seconds, with \`waitTimeout: 2_000\`, so the excess calls reject. The table shows its worst two seconds after the first two.
- The peer gets the same surge, and its figure is a share of dlock's capacity too. It is redis-semaphore on Redis, and the bare driver elsewhere. Only calls that get their lock within two seconds count.
- The freeze pauses the server for five seconds, at half the capacity. That is also the load after the surge and the freeze. A backend has recovered once all new calls succeed within a second.
- _Held lock_ shows whether a lock that the process held throughout survived all of this.`;
}

function flushes(results: readonly ComparisonResult[]): string {
  const flushing = results.filter(({ measurements }) => measurements.some((row) => row.flushes !== undefined));
  return `## Disk flushes

**The test servers do not flush to disk,** except MongoDB, whose write concern requires it. With the servers' default settings, acquiring and releasing a new key costs these flushes, so add your disk's time for each. Concurrent locks share flushes, and Redis does not flush by default.

${markdown(subjectTable(flushing, "cold", [figure("Flushes per lock", "cold", "flushes")]), 2)}`;
}

function loopback(results: readonly ComparisonResult[]): string {
  const table = subjectTable(results, "uncontended-1", [
    ...throughput("1 in flight", "uncontended-1"),
    figure("Client CPU per lock", "uncontended-1", "cpu"),
    figure("Allocated per lock", "uncontended-1", "allocated"),
    ...throughput("64 in flight", "uncontended-64"),
  ]);
  return `## On loopback

Without a network, CPU time decides the throughput of uncontended locks. Every lock has a new key. The costs per lock are those with one call in flight. _Allocated_ counts the bytes on the JavaScript heap, including garbage.

${markdown(table, 2)}`;
}

function advice(results: readonly ComparisonResult[]): string {
  return `## Improving throughput

- Use more keys, because [each has one holder at a time](#hot-keys).
- For many short critical sections on one key, use [local hand-offs](#local-hand-offs), which need no round trip.
- On MySQL and MariaDB, prefer the \`version\` strategy for many keys, because the others need a statement for each lock.
- On SQL, acquiring a semaphore's permit counts the other holders, so its cost grows with their number. Concurrent calls share that count.

This is what [\`handoff: { local: 4 }\`](#local-hand-offs) gains for four instances with 16 callers each, which hold one key for 1 to 9 ms at a 1 ms round trip:

${markdown(handoffTable(results), 1)}

[The full results](../tools/bench/RESULTS.md#several-callers-in-each-process) add other libraries and shorter holds.`;
}

/** Returns a part of the manual's page that is not generated: from one heading to another, or else to the end. */
function written(heading: string, nextHeading?: string): string {
  const page = readFileSync(new URL("docs/performance.md", root), "utf8");
  const startOf = (title: string): number => {
    const start = page.indexOf(`## ${title}\n`);
    if (start < 0) throw new Error(`docs/performance.md has no section "${title}".`);
    return start;
  };
  return page.slice(startOf(heading), nextHeading === undefined ? undefined : startOf(nextHeading));
}

function sizing(): string {
  return `## Sizing

This is what a fleet costs its server. The simulated processes hold their locks at the default \`ttl\`, and acquire them at different times, so no renewals are batched, which is the worst case. SQL uses the \`version\` strategy, and each row comes from one run.

${markdown(sizingTable(readRows("sizing")), 1)}

The sizes are what each server reports for its stored data, with keys of 20 characters. They include the indexes on SQL, but not on MongoDB, and exclude caches and the overhead of ZooKeeper's JVM. A released key's row is kept for one to two days on SQL, and its document for ten minutes on MongoDB. Redis keeps only one counter per hash slot, so at most 16,384.`;
}

function method(results: readonly ComparisonResult[]): string {
  const spreads = results
    .flatMap(({ measurements }) => measurements)
    .flatMap(({ minRate, maxRate }) => ratioOf(maxRate, minRate) ?? [])
    .filter((spread) => spread > 1);
  const pings = results.map(({ comparison }) => lookUp(results, comparison)("network-1")?.pingP50);
  const pingP50 = medianOf(pings) ?? Number.NaN;
  const percent = (spread = 1): string => `${Math.round(100 * (spread - 1))}%`;
  return `## Method

- Each library runs in its own warmed-up process, and the libraries take turns, so that noise affects all of them alike. Contending clients share that process, but each has its own connections.
- Figures are medians of five 1-second rounds, or of three 4-second rounds under contention, unless a section says otherwise. Round trips and flushes come from one round. A row's fastest round was typically ${percent(medianOf(spreads))} faster than its slowest, and at most ${percent(Math.max(...spreads))}, so read ratios near 1 as ties.
- Other libraries use their defaults, except that they wait without a timeout. A bare SQL driver has four connections, as dlock has, and the hand-written advisory lock has 20. Unlike dlock, neither prepares its statements. dlock's figures include deleting its empty ZooKeeper nodes; Curator leaves that to the server, where it is not measured.
- Clients, servers and the relay that simulates the network share one machine, so trust the ratios more than the absolute figures. The relay's 1 ms round trip measured ${formatFigure({ pingP50 }, "pingP50")}.
- All figures come from one commit, on ${machineOf(results)}.
- All libraries lock at ZooKeeper's root, and its JVM is tuned for a fast start instead of throughput.

[medians.csv](results/medians.csv) contains every figure, and [runs.csv](results/runs.csv) the date, the commit and the versions of all libraries and servers. [Benchmarks](README.md) explains how to repeat the run and regenerate this page.
`;
}

/** Names the processors and the version of Node. A test ensures that they are the same for all published runs. */
function machineOf(results: readonly ComparisonResult[]): string {
  const [node, processors] =
    results
      .flatMap(({ runs }) => runs)[0]
      ?.environment.split("; ")
      .slice(-2) ?? [];
  return `${processors} with ${node}`;
}

/** Writes the chart to its file, and returns the Markdown that shows it. */
function chart(name: string, title: string, svg: string): string {
  writeFileSync(new URL(`tools/bench/results/${name}.svg`, root), svg);
  return `![${title}](results/${name}.svg)`;
}

/** The columns after the first `textColumns` contain numbers and are aligned right. */
function markdown([titles = [], ...rows]: Table, textColumns: number): string {
  const line = (cells: readonly string[]) => `| ${cells.join(" | ")} |`;
  const alignments = titles.map((_, column) => (column < textColumns ? "---" : "---:"));
  return [titles, alignments, ...rows].map(line).join("\n");
}
