import type { FigureName } from "./figures.js";
import { formatFigure, formatRatio } from "./format-figure.js";
import type { Summary } from "./measurement.js";
import { type ComparisonResult, summariesOf } from "./results.js";
import { titleOf } from "./titles.js";
import type { Table } from "./workload-table.js";

/** The comparisons in which other lock libraries run across the network. */
export const networkComparisons: readonly string[] = ["redis-network", "redis-quorum", "zookeeper"];

type LoopbackRow = readonly [backend: string, title: string, comparison: string, workload: string, peer?: string];

/** A row without a peer shows the peer with the highest throughput. */
const loopbackRows: readonly LoopbackRow[] = [
  ["Redis", "1 in flight", "redis", "uncontended-1"],
  ["Redis", "64 in flight", "redis", "uncontended-64"],
  ["Redis", "contended", "redis", "clients-16"],
  ["Redis", "1 in flight", "redisson", "uncontended-1"],
  ["Redis", "64 in flight", "redisson", "uncontended-64"],
  ["Redis", "contended", "redisson", "clients-16", "Redisson"],
  ["Redis", "contended", "redisson", "clients-16", "Redisson, fair"],
  ["Redis quorum", "1 in flight", "redis-quorum", "uncontended-1"],
  ["Redis quorum", "8 in flight", "redis-quorum", "uncontended-8"],
  ["ZooKeeper", "1 in flight", "zookeeper", "uncontended-1"],
  ["ZooKeeper", "64 in flight", "zookeeper", "uncontended-64"],
  ["ZooKeeper", "contended", "zookeeper", "clients-16"],
  ["Memory", "1 in flight", "memory", "uncontended-1"],
];

const headings: Partial<Readonly<Record<FigureName, string>>> = {
  p50: "p50 latency",
  p99: "p99 latency",
  maxWait: "Maximum",
  requests: "Requests",
  pingP50: "Ping",
};

/** Returns a row for each subject of a workload, with dlock first on each backend. */
export function networkTable(
  results: readonly ComparisonResult[],
  comparisons: readonly string[],
  workload: string,
  figures: readonly FigureName[],
): Table {
  const rows = comparisons.flatMap((comparison) => {
    const summaries = summariesOf(results, comparison, workload);
    const ordered = ["dlock", "peer", "bare"].flatMap((kind) => summaries.filter((summary) => summary.kind === kind));
    return ordered.map((summary, index) => [
      index === 0 ? titleOf(comparison) : "",
      labelOf(summary),
      formatFigure(summary, "rate"),
      index === 0 ? "" : formatRatio(summary.dlockRateRatio),
      ...figures.map((figure) => formatFigure(summary, figure)),
    ]);
  });
  return [["Backend", "Library", "Throughput", "Ratio", ...figures.map((figure) => headings[figure] ?? "")], ...rows];
}

/** Compares dlock with the bare driver of each backend, across the network. */
export function bareDriverTable(results: readonly ComparisonResult[]): Table {
  const rows = results.flatMap(({ comparison }) => {
    const summaries = summariesOf(results, comparison, "network-1");
    const dlock = summaries.find(({ kind }) => kind === "dlock");
    const bare = summaries.find(isBare);
    if (dlock === undefined || bare === undefined) return [];
    const concurrent = summariesOf(results, comparison, "network-64").find(isBare);
    const ratios = [bare, concurrent].map((summary) => formatRatio(summary?.dlockRateRatio));
    const pairs = (["roundTrips", "p50", "rate"] as const).map((figure) => pairOf(dlock, bare, figure));
    return [[titleOf(comparison), ...pairs, ...ratios]];
  });
  return [["Backend", "Round trips", "p50 latency", "Throughput", "Ratio", "Ratio, 64 in flight"], ...rows];
}

/** Compares dlock with other libraries on loopback. Omits the rows that were never measured. */
export function loopbackTable(results: readonly ComparisonResult[]): Table {
  const rows = loopbackRows.flatMap(([backend, title, comparison, workload, peerName]) => {
    const summaries = summariesOf(results, comparison, workload);
    const dlock = summaries.find(({ subject }) => subject === "dlock");
    const peer =
      peerName === undefined ? fastestPeer(summaries) : summaries.find(({ subject }) => subject === peerName);
    if (dlock === undefined || peer === undefined) return [];
    const ratios = [peer.dlockRateRatio, peer.dlockCpuRatio].map((ratio) => formatRatio(ratio));
    return [[`${backend}, ${title}`, peer.subject, pairOf(dlock, peer, "rate"), ...ratios, pairOf(dlock, peer, "p99")]];
  });
  return [["Workload", "Other library", "Throughput", "Ratio", "CPU ratio", "p99 latency"], ...rows];
}

/** Compares the ways to wait for a contended lock on PostgreSQL. */
export function postgresQueueTable(results: readonly ComparisonResult[]): Table {
  const labels = { "version, no queue": "`queue=false`", version: "The default", "version, notify": "`notify=true`" };
  const summaries = summariesOf(results, "postgres-order", "clients-16-long");
  const rows = Object.entries(labels).flatMap(([name, label]) => {
    const summary = summaries.find(({ subject }) => subject === name);
    if (summary?.dlockRateRatio === undefined) return [];
    // The stored ratio divides the first subject, which has no queue, by this subject.
    const ratio = formatRatio(1 / summary.dlockRateRatio);
    return [[label, formatFigure(summary, "rate"), ratio, formatFigure(summary, "p50"), formatFigure(summary, "p99")]];
  });
  return [["Setting", "Throughput", "Relative to `queue=false`", "p50 latency", "p99 latency"], ...rows];
}

/** Returns the other library with the highest throughput. */
export function fastestPeer(summaries: readonly Summary[]): Summary | undefined {
  return summaries.filter(({ kind }) => kind === "peer").toSorted((a, b) => (b.rate ?? 0) - (a.rate ?? 0))[0];
}

function isBare({ kind }: Summary): boolean {
  return kind === "bare";
}

function labelOf(summary: Summary): string {
  if (isBare(summary)) return "Bare driver";
  return summary.kind === "dlock" ? `**${summary.subject}**` : summary.subject;
}

function pairOf(dlock: Summary, other: Summary, figure: FigureName): string {
  return `${formatFigure(dlock, figure)} / ${formatFigure(other, figure)}`;
}
