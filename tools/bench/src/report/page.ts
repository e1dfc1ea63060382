import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { comparisons } from "../subjects/all-comparisons.js";
import { aheadTable } from "./ahead-table.js";
import { columns, formatRatio } from "./format-figure.js";
import { freeLocksOf } from "./free-locks.js";
import { growthTable } from "./growth-table.js";
import { plotFreeLocks, plotSubjects } from "./plots.js";
import { type ComparisonResult, readResult, readRows, writeTable } from "./results.js";
import type { Table } from "./workload-table.js";

const docs = new URL("../../../docs/", import.meta.url);

/** Writes docs/performance.md, its plots and the tables of data from the last results. */
export function writePage(): void {
  const results = comparisons.map(({ name }) => readResult(name));
  writeTable("standing-growth", growthTable(results));
  writeFileSync(new URL("performance.md", docs), page(results));
  const root = new URL("..", docs);
  execFileSync("oxfmt", ["docs/performance.md"], { cwd: root });
  // The README has figures from the results too.
  execFileSync(process.execPath, ["tools/scripts/generate.mjs"], { cwd: root });
}

function page(results: readonly ComparisonResult[]): string {
  const redis = results.find(({ comparison }) => comparison === "redis");
  const contended = ["clients-16", "callers-64", "processes-8"];
  const [node, machine] = redis?.runs.at(-1)?.environment.split("; ").slice(-2) ?? [];
  const freeOnRedis = (redis ? freeLocksOf(redis) : []).map(
    ({ rate, inFlight }, at) => `${formatRatio(rate)}${at === 0 ? " of the bare rate" : ""} with ${inFlight} in flight`,
  );
  return `# Performance

What a lock costs beside other libraries and bare drivers. \`pnpm --filter bench start\` generates this page.

## Who is ahead where

_Rate_ is locks a second, and _CPU_ the client's time for one lock: both are dlock ÷ other. On one Redis server, the other is the fastest of five libraries for Node, or Redisson. _Free_: nobody else wants the key; a number counts the calls in flight. _Contended_: 16 clients want one key and hold it for 1 ms. _p99_: 99 of 100 calls wait less than this for their lock.

${markdown(aheadTable(results))}

Libraries that poll give a contended lock to whoever asks at the right moment, often the last holder. Their rate is high, and some callers wait for seconds. dlock serves the longest waiter first.

${redis ? plot("redis-p99", "The longest waits for one key of Redis", plotSubjects(redis, contended, "p99")) : ""}

${aboutSqlOrder(results)}

${aboutPausedServers(results)}

## Beside the bare driver

The bare driver does not wait, has no fencing tokens and renews nothing.

${plot("backends", "Free locks of dlock on each backend, as a part of the bare driver", plotFreeLocks(results))}

On Redis, a free lock has ${freeOnRedis.join(" and ")}, and a hand-off takes the two round trips that a fair queue needs: there is almost nothing left to save.

## Round trips

Over a network, count the requests that wait for each other. These take and release a free lock:

| backend | bare driver | dlock |
| --- | ---: | ---: |
| Redis, ZooKeeper | 2 | 2 |
| SQL: \`version\` | 2 | 2 |
| PostgreSQL: \`advisory\` | 2 | 2 |
| PostgreSQL: \`for-update\` | 3 | 2 |
| MariaDB: \`advisory\` | 2 | 3 |
| MariaDB: \`for-update\` | 3 | 5 |

At 1 ms each, two round trips leave one caller 500 locks a second, and five leave 200.

On Redis and PostgreSQL, simultaneous calls of one process share requests. On MySQL and MariaDB, each call takes its lock with its own statement, because an update returns only one token there. Prefer \`version\` on these two: its renewals and releases share statements.

For many short sections on one key, use [hand-offs inside the process](locks.md#reducing-contention), which need no round trip. For a large fleet, see [sizing](sizing.md).

Each permit of a semaphore on SQL counts the other holders, so it costs more the more there are. Calls that come at once share that count.

${aboutGrowth()}

## Method

- Subjects take turns, each in its own warm process, so a disturbance hits them all. Figures are medians of the rounds, and a ratio compares two subjects of one round.
- Other libraries have their defaults, but wait without end. Redisson and Curator run on a JVM.
- The servers share the machine (${machine}, ${node}) and do not wait for a disk. Trust ratios and processor time more than rates.

[medians.csv](../tools/bench/results/medians.csv) has every figure, and [runs.csv](../tools/bench/results/runs.csv) its command, date and versions. [Benchmarks](../tools/bench/README.md) says how to repeat them.
`;
}

/** Returns a sentence about the price of the queue on SQL; nothing if that was never measured. */
function aboutSqlOrder(results: readonly ComparisonResult[]): string {
  const measured = results.find(({ comparison }) => comparison === "postgres-order")?.measurements ?? [];
  const [polling, queued] = ["version, no queue", "version"].map((name) =>
    measured.find(({ workload, subject }) => workload === "clients-16-long" && subject === name),
  );
  if (polling === undefined || queued === undefined) return "";
  const [p99, without] = [queued, polling].map((each) => columns.p99.format(each.p99 ?? 0));
  // `polling` is the first dlock subject, so the stored ratio is polling ÷ queued.
  const ratio = formatRatio(queued.dlockRateRatio && 1 / queued.dlockRateRatio);
  return `On PostgreSQL, with holds of 5 ms, [the queue](sql.md#waiting) has ${ratio} of the rate of \`queue=false\`, and a p99 of ${p99} instead of ${without}.`;
}

/** Returns a sentence about a quorum without two of its servers; nothing if that was never measured. */
function aboutPausedServers(results: readonly ComparisonResult[]): string {
  const measured = results.find(({ comparison }) => comparison === "redis-quorum")?.measurements ?? [];
  const paused = measured.find(({ workload, subject }) => workload === "paused-1" && subject === "dlock");
  const wait = paused?.p50;
  if (wait === undefined) return "";
  return `With two of five Redis servers paused, a caller has its lock after ${columns.p50.format(wait)}: [a quorum](combinators.md#quorum) returns at the majority.`;
}

/** Returns the section about `pnpm --filter bench growth`; nothing if that was never written. */
function aboutGrowth(): string {
  const rows = readRows("growth").map(([name = "", cost = "", smaller, , larger, , ratio = ""]) => [
    name,
    `${cost} time`,
    `${smaller} → ${larger}`,
    ratio,
  ]);
  if (rows.length === 0) return "";
  return `## Growth

What more work costs, from \`pnpm --filter bench growth\`. The readers are always 300.

${markdown([["case", "cost", "size", "factor"], ...rows])}`;
}

function plot(name: string, title: string, svg: string): string {
  writeFileSync(new URL(`performance-${name}.svg`, docs), svg);
  return `![${title}](performance-${name}.svg)`;
}

function markdown([titles = [], ...rows]: Table): string {
  const line = (cells: readonly string[]) => `| ${cells.join(" | ")} |`;
  return [line(titles), line(titles.map((_, at) => (at < 2 ? "---" : "---:"))), ...rows.map(line)].join("\n");
}
