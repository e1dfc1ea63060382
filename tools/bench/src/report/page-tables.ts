import type { FigureName } from "./figures.js";
import { columns, formatFigure, formatRatio } from "./format-figure.js";
import { ratioOf, type Summary } from "./measurement.js";
import { type ComparisonResult, summariesOf } from "./results.js";
import { titleOf } from "./titles.js";
import type { Table } from "./workload-table.js";

/** Returns the published figures from the rows of overload.csv. */
export function overloadTable(overload: Table): Table {
  const rows = overload.map(([name = "", capacity, burst = "", failures = "", , , , , ...afterBurst]) => {
    const [surge = "", afterSurge = "", afterFreeze = "", peerSurge = "", peerAfter = "", heldLock = ""] = afterBurst;
    const rate = columns.rate.format(Number(capacity));
    return [titleOf(name), rate, burst, failures, surge, peerSurge, afterSurge, peerAfter, afterFreeze, heldLock];
  });
  const surges = ["Surge", "Peer's surge", "Recovery after the surge", "Peer's recovery"];
  return [["Backend", "Capacity", "Burst", "Failed calls", ...surges, "Recovery after a freeze", "Held lock"], ...rows];
}

/** Returns the published figures from the rows of quiet.csv. */
export function quietTable(quiet: Table): Table {
  const rows = quiet.map(([name = "", , firstLockMs, ...counts]) => [
    titleOf(name),
    `${firstLockMs} ms`,
    ...[0, 2, 4].map((at) => `${counts[at]} / ${Number(counts[at + 1]).toLocaleString("en")}`),
  ]);
  return [["Backend", "First lock", "Idle", "Holding a lock", "Standing by"], ...rows];
}

/** Returns the results of one subject under a workload. */
type Lookup = (workload: string) => Summary | undefined;

/** `own` has the results of the row's subject, and `dlock` those of dlock with its defaults on the same server. */
type Column = readonly [title: string, cell: (own: Lookup, dlock: Lookup) => string];

/** Returns a column that shows one figure of a workload. */
export function figure(title: string, workload: string, name: FigureName): Column {
  return [title, (own) => formatFigure(own(workload) ?? {}, name)];
}

/** Returns the columns for the throughput under a workload, and for dlock's throughput divided by it. */
export function throughput(title: string, workload: string): readonly Column[] {
  const ratio = (own: Lookup, dlock: Lookup): string =>
    own(workload) === dlock(workload) ? "" : formatRatio(ratioOf(dlock(workload)?.rate, own(workload)?.rate));
  return [figure(title, workload, "rate"), ["Ratio", ratio]];
}

/** Returns a row for each subject that ran `workload`, with dlock first on each backend. */
export function subjectTable(results: readonly ComparisonResult[], workload: string, shown: readonly Column[]): Table {
  const rows = results.flatMap(({ comparison }) => {
    const summaries = summariesOf(results, comparison, workload);
    const ordered = ["dlock", "peer", "bare"].flatMap((kind) => summaries.filter((summary) => summary.kind === kind));
    return ordered.map((summary, index) => [
      index === 0 ? titleOf(comparison) : "",
      labelOf(summary),
      ...shown.map(([, cell]) => cell(lookUp(results, comparison, summary.subject), lookUp(results, comparison))),
    ]);
  });
  return [["Backend", "Library", ...shown.map(([title]) => title)], ...rows];
}

/** Returns the main figures of each backend with its default settings. */
export function summaryTable(results: readonly ComparisonResult[]): Table {
  const backends: readonly (readonly [uncontended: string, contended?: string])[] = [
    ["redis"],
    ["redis-quorum"],
    ["postgres-version", "postgres-order"],
    ["mariadb-version", "mariadb-order"],
    ["mysql-version"],
    ["zookeeper"],
    ["mongodb"],
  ];
  const rows = backends.map(([uncontended, contended = uncontended]) => [
    titleOf(contended).replace(", version", ""),
    formatFigure(lookUp(results, uncontended)("network-1") ?? {}, "p50"),
    formatFigure(lookUp(results, uncontended)("network-64") ?? {}, "rate"),
    formatFigure(lookUp(results, contended)("network-contended") ?? {}, "handOff") || "not measured",
  ]);
  return [["Backend", "Time to acquire a new key", "Locks per second, many keys", "Hand-off on a hot key"], ...rows];
}

/** Returns dlock's throughput and tail latency with and without local hand-offs, for several callers in each process. */
export function handoffTable(results: readonly ComparisonResult[]): Table {
  const rows = results
    .filter(({ comparison }) => summariesOf(results, comparison, "service").length > 0)
    .map(({ comparison }) => {
      const both = ["dlock", "dlock, handoff 4"].map((name) => lookUp(results, comparison, name)("service") ?? {});
      const cells = (["rate", "p99"] as const).flatMap((name) => both.map((summary) => formatFigure(summary, name)));
      return [titleOf(comparison), ...cells];
    });
  return [["Backend", "Locks per second", "With `local: 4`", "p99 latency", "With `local: 4`"], ...rows];
}

/** Returns what stripes gain over one lock in a burst of buyers. */
export function stripesTable(results: readonly ComparisonResult[]): Table {
  const oneLock = lookUp(results, "striped")("network-burst");
  const rows = summariesOf(results, "striped", "network-burst").map((summary) => [
    summary === oneLock ? "One lock" : summary.subject,
    formatFigure(summary, "rate"),
    summary === oneLock ? "" : formatRatio(ratioOf(summary.rate, oneLock?.rate)),
    formatFigure(summary, "scripts"),
    formatFigure(summary, "maxWait"),
  ]);
  return [["Stock", "Sales per second", "Gain", "Requests per sale", "Longest wait"], ...rows];
}

/** Returns the published figures from the rows of sizing.csv. */
export function sizingTable(sizing: Table): Table {
  const digits = (value: number | string): string => columns.rate.format(Number(value));
  const rows = sizing.map(([name = "", processes = "", held = "", lost = "", connections = "", ...costs]) => {
    const [heldBytes = "", releasedBytes = "", percent, micros] = costs;
    return [
      titleOf(name === "postgres" || name === "mariadb" ? `${name}-order` : name),
      ...[processes, held, lost, connections].map(digits),
      `${digits(Number(micros) / 1_000)} ms`,
      `${digits((1_000 * Number(percent)) / Number(held))}%`,
      ...[heldBytes, releasedBytes].map(digits),
    ];
  });
  const cpu = ["CPU per acquire and release", "Share of a core per 1,000 held locks"];
  const bytes = ["Bytes per held lock", "Bytes per released key"];
  return [["Server", "Processes", "Held locks", "Lost", "Connections", ...cpu, ...bytes], ...rows];
}

/** Returns the results of one subject of a comparison. */
export function lookUp(results: readonly ComparisonResult[], comparison: string, name = "dlock"): Lookup {
  return (workload) => summariesOf(results, comparison, workload).find(({ subject }) => subject === name);
}

function labelOf({ kind, subject }: Summary): string {
  if (kind === "bare") return subject.startsWith("Hand-written") ? subject : "Bare driver";
  return subject
    .replace("handoff ", "local: ")
    .replace(/^dlock, (.*)/, "dlock, `$1`")
    .replace(/^dlock/, "**dlock**");
}
