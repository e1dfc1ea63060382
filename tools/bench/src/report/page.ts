import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { comparisons } from "../subjects/all-comparisons.js";
import { formatFigure } from "./format-figure.js";
import { medianOf, ratioOf } from "./measurement.js";
import {
  figure,
  handoffTable,
  handOffTrips,
  lookUp,
  overloadTable,
  quietTable,
  scalingTable,
  stripesTable,
  subjectTable,
  summaryTable,
  throughput,
} from "./page-tables.js";
import { plotSubjects } from "./plots.js";
import { type ComparisonResult, readResult, readRows, type Run } from "./results.js";
import { titleOf } from "./titles.js";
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
      longHolds,
      ownWaiters,
      service,
      stripes,
      flushes,
      loopback,
      overload,
      quietService,
      scaling,
      method,
    ],
  };
  for (const [path, sections] of Object.entries(pages)) {
    writeFileSync(new URL(path, root), sections.flatMap((section) => section(results) ?? []).join("\n\n"));
  }
  execFileSync("oxfmt", Object.keys(pages), { cwd: root });
}

function summary(results: readonly ComparisonResult[]): string {
  return `# Performance

This is dlock's latency and throughput with its default settings, for one process whose server is a 1 ms round trip away:

${markdown(summaryTable(results), 1)}

The figures come from ${machinesOf(results, "network-1")}.${otherContendedMachines(results)}

- **For an occasional lock, choose by [guarantees](configuration.md#guarantees-by-backend), not by speed.** By default, a free key takes one or two round trips on every backend. SQL and ZooKeeper were measured without [disk flushes](../tools/bench/RESULTS.md#disk-flushes), so expect less from them in production. MongoDB was measured with flushes.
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

On MongoDB and [with \`version\`](../../docs/sql-strategies.md#waiting), a waiter polls more often during its first minute. On a quorum, it votes more often during its first 20 seconds. These figures come from ${machinesOf([readResult("quiet")])}.`;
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
    ...throughput("256 in flight", "network-256"),
    ...throughput("Reused key", "network-reused"),
  ]);
  const trips = subjectTable(results, "round-trips", [
    figure("New key", "round-trips", "acquireTrips"),
    figure("First lock of a new client", "round-trips", "firstLockTrips"),
  ]).map((row) => row.toSpliced(1, 1));
  return `## Uncontended locks

This is the throughput at a 1 ms round trip. Every lock has a new key, like \`order:<id>\`, except in the last two columns, where one caller reuses its key. With one call in flight, round trips decide. With more, they overlap, so CPU time and connections decide.

${markdown(rates, 2)}

A quorum takes a second round trip for the first lock in each of its 16,384 hash slots, which creates the slot's token counter. Its rows are measured on new servers, where many slots have no counter yet, unless they are marked as _warm_.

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
    handOffTrips,
  ]);
  return `## Contended locks

Sixteen clients contend for one key at a 1 ms round trip, and hold it for 1 to 9 ms. _Requests_ is what the servers received per lock. _Hand-off_ is the mean time from a call to release until a caller holds the lock again, in round trips. It is measured at a 10 ms round trip, with holds of 1 to 19 ms.${otherContendedMachines(results)}

${markdown(table, 2)}

Without a queue, the lock goes to the caller that happens to try first, which is often the previous holder. That keeps the throughput high and the hand-off and the median latency low while other callers starve, some of them for the whole round. In a queue, each caller waits for the others once. redlock 5 has no row on the quorum because it does not finish: after a split vote, its waiters block each other until their locks expire. With \`notify=true\`, waiters poll here too, because dlock stops listening while holds take less than 16 ms.

${chart("redis-p99", "The p99 latency of a contended lock on Redis", plotSubjects(readResult("redis"), [workload], "p99"))}

### Short holds

A queue costs the most when holds are short. Here the 16 clients hold the key for 1 ms each, on loopback.

${markdown(subjectTable(results, "clients-16", [...throughput("Throughput", "clients-16"), figure("Longest wait", "clients-16", "maxWait")]), 2)}`;
}

function longHolds(results: readonly ComparisonResult[]): string | undefined {
  const workload = "network-long-holds";
  const table = subjectTable(results, workload, [
    ...throughput("Throughput", workload),
    figure("Hand-off", workload, "handOff"),
    figure("Requests", workload, "requests"),
  ]);
  const hasRows = table.length > 1;
  if (!hasRows) return undefined;
  return `### Long holds

Here the 16 clients hold the key for 1 to 99 ms, at a 1 ms round trip. That is long enough for waiters with \`notify=true\` to listen instead of polling.

${markdown(table, 2)}`;
}

function ownWaiters(results: readonly ComparisonResult[]): string | undefined {
  const workload = "network-own-waiters";
  const table = subjectTable(results, workload, [
    figure("Hand-off", workload, "handOff"),
    figure("Requests", workload, "requests"),
  ]);
  const hasRows = table.length > 1;
  if (!hasRows) return undefined;
  return `### Waiters in one process

Eight callers of one process take turns on a key, at a 1 ms round trip, and hold it for 85 ms on average.

${markdown(table, 2)}`;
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

A web server has many callers. Here four instances with 16 callers each contend for one key at a 1 ms round trip, and hold it for 1 to 9 ms. \`local: 4\` stands for the option [\`handoff: { local: 4 }\`](../../docs/performance.md#local-hand-offs), with which a later call in the holder's process can overtake a call that waits in another, and a task that takes over locally starts without a reply from the server. The hand-written row lock is a \`SELECT … FOR UPDATE\` in a transaction. SQL and ZooKeeper were measured without disk flushes, and MongoDB with them.

${table("service")}

With holds of 1 ms:

${table("service-short")}

With eight instances of eight callers, and holds of 1 to 9 ms:

${table("service-wide")}

These figures come from ${machinesOf(results, "service")}. They are medians of three 2-second rounds. The callers start within the 200 ms before a round, and the round fails if two holds overlap. Calls that still wait at the end of a round count with their whole wait, but no new calls compete with them, so the p99 latency of a library without a queue depends on the length of the round.`;
}

function stripes(results: readonly ComparisonResult[]): string | undefined {
  const table = stripesTable(results);
  const hasRows = table.length > 1;
  if (!hasRows) return undefined;
  return `## Striped locks

A burst of 200 buyers arrives in one process, whose Redis is a 1 ms round trip away. Each buyer holds one lock, or [any stripe](../../docs/performance.md#striped-locks-one-for-each-segment), for 20 ms. _Gain_ is the rate of sales divided by that with one lock. Redis counts the requests, each of which runs one script.

${markdown(table, 1)}

These figures come from ${machinesOf(results, "network-burst")}. They are medians of three bursts.`;
}

function overload(): string {
  return `## Overload

This table from \`pnpm --filter bench overload\` shows what happens when one process [makes more calls than it can complete](../../docs/performance.md#overload). Every call has a new key, the server is on loopback, and each figure comes from one run. **With one Redis server or PostgreSQL's advisory locks, [the process's CPU is the limit](README.md#overload), so most or all calls can fail while a surge lasts.**

${markdown(overloadTable(readRows("overload")), 1)}

- _Capacity_ is the throughput with 64 callers. _Burst_ and _Surge_ are shares of it. It comes from another program than the figures [on loopback](#on-loopback), so do not compare the two.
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
  const paused = lookUp(results, "redis-quorum")("paused-1") ?? {};
  return `## On loopback

Without a network, CPU time decides the throughput of uncontended locks. Every lock has a new key. _Allocated_ counts the bytes on the JavaScript heap, including garbage.

${markdown(table, 2)}

[A quorum](../../docs/redis-quorum.md) grants a lock as soon as a majority has replied. With two of five Redis servers paused, the median latency is ${formatFigure(paused, "p50")}.`;
}

function advice(results: readonly ComparisonResult[]): string {
  const [remote, local] = ["dlock", "dlock, handoff 32"].map((subject) =>
    formatFigure(lookUp(results, "redis-handoff", subject)("callers-64") ?? {}, "rate"),
  );
  return `## Improving throughput

- Use more keys, because [each has one holder at a time](#hot-keys).
- For many short critical sections on one key, use [local hand-offs](#local-hand-offs), which need no round trip. With 64 callers of one process and Redis on loopback, the throughput is ${remote} locks per second without them, and ${local} with \`local: 32\`.
- On MySQL and MariaDB, prefer the \`version\` strategy for many keys, because the others need a statement for each lock.
- On SQL, acquiring a semaphore's permit counts the other holders, so its cost grows with their number. Concurrent calls share that count.

This is what [\`handoff: { local: 4 }\`](#local-hand-offs) gains for four instances with 16 callers each, which hold one key for 1 to 9 ms at a 1 ms round trip:

${markdown(handoffTable(results), 1)}

SQL and ZooKeeper were measured without disk flushes, and MongoDB with them, on ${machinesOf(results, "service")}. [The full results](../tools/bench/RESULTS.md#several-callers-in-each-process) add other libraries and shorter holds.`;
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

function scaling(): string {
  return `## Scaling

This table from \`pnpm --filter bench growth\` shows the factor by which the cost grows with the size of the work. In the last two cases, the number of callers is fixed and the size is the number of readers per key.

${markdown(scalingTable(readRows("growth")), 2)}`;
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
- Figures are medians of five 1-second rounds, or of three 4-second rounds under contention, unless a section says otherwise. Round trips, hand-offs in round trips and flushes come from one round. A row's fastest round was typically ${percent(medianOf(spreads))} faster than its slowest, and at most ${percent(Math.max(...spreads))}, so read ratios near 1 as ties.
- Other libraries use their defaults, except that they wait without a timeout. A bare SQL driver has as many connections as dlock: 4 beside \`version\`, and otherwise 20. Unlike dlock, it does not prepare its statements. dlock's figures include deleting its empty ZooKeeper nodes; Curator leaves that to the server, where it is not measured.
- Clients, servers and the relay that simulates the network share one machine, so trust the ratios more than the absolute figures. The relay's 1 ms round trip measured ${formatFigure({ pingP50 }, "pingP50")}. It does not delay the traffic among ZooKeeper's servers.
- The figures come from ${machinesOf([...results, readResult("overload"), readResult("quiet")])}. Each ratio compares figures of one run. Before you compare two backends, look up their machines in [runs.csv](results/runs.csv).
- For [a quiet service](#a-quiet-service), the times are medians of five new processes. The relay counts requests for two minutes, after a client has been in its state for 80 seconds, and connections at the end.
- ZooKeeper runs without a chroot, and its JVM is tuned for a fast start instead of throughput.

[medians.csv](results/medians.csv) contains every figure, and [runs.csv](results/runs.csv) the command, date, machine, commit and versions. [Benchmarks](README.md) explains how to repeat the run and regenerate this page.
`;
}

/** Names the machines of all runs, or of those that measured one workload. */
function machinesOf(results: readonly ComparisonResult[], workload?: string): string {
  const isWanted = ({ workloads }: Run): boolean => workload === undefined || workloads.split(" ").includes(workload);
  return [...new Set(results.flatMap(({ runs }) => runs.filter(isWanted)).map(machineOf))].join(", and ");
}

/** Names each backend whose contended rows come from another machine than the uncontended ones, if there is any. */
function otherContendedMachines(results: readonly ComparisonResult[]): string {
  const usual = machinesOf(results, "network-1");
  const sentences = results.flatMap((result) => {
    const machine = machinesOf([result], "network-contended");
    if (machine === "" || machine === usual) return [];
    return ` The hot key on ${titleOf(result.comparison)} was measured on another machine, ${machine}, so it is not directly comparable with the other backends.`;
  });
  return sentences.join("");
}

function machineOf({ environment }: Run): string {
  const [node, processors] = environment.split("; ").slice(-2);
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
