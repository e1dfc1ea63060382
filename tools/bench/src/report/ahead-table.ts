import { columns, formatRatio } from "./format-figure.js";
import type { ComparisonResult } from "./results.js";
import type { Table } from "./workload-table.js";

/** The rows: a title, a comparison, a workload and, unless it is the fastest one, the other library. */
const contests: readonly (readonly [title: string, comparison: string, workload: string, other?: string])[] = [
  ["Redis: free", "redis", "uncontended-1"],
  ["Redis: 64 free", "redis", "uncontended-64"],
  ["Redis: contended", "redis", "clients-16"],
  ["Redis: free", "redisson", "uncontended-1"],
  ["Redis: 64 free", "redisson", "uncontended-64"],
  ["Redis: contended", "redisson", "clients-16", "Redisson"],
  ["Redis: contended", "redisson", "clients-16", "Redisson, fair"],
  ["Five Redis: free", "redis-quorum", "uncontended-1", "redlock 5"],
  ["Five Redis: free", "redis-quorum", "uncontended-1", "redis-semaphore"],
  ["Five Redis: 8 free", "redis-quorum", "uncontended-8", "redlock 5"],
  ["Five Redis: 8 free", "redis-quorum", "uncontended-8", "redis-semaphore"],
  ["ZooKeeper: free", "zookeeper", "uncontended-1"],
  ["ZooKeeper: 64 free", "zookeeper", "uncontended-64"],
  ["ZooKeeper: contended", "zookeeper", "clients-16"],
  ["Memory: free", "memory", "uncontended-1"],
];

/** Returns dlock beside the other library of each contest. Leaves out those that were never measured. */
export function aheadTable(results: readonly ComparisonResult[]): Table {
  const rows = contests.flatMap(([title, name, workload, other]) => {
    const measured = results.find(({ comparison }) => comparison === name)?.measurements ?? [];
    const all = measured.filter((each) => each.workload === workload);
    const ours = all.find(({ subject }) => subject === "dlock");
    const peers = all.filter(({ kind, subject }) => kind === "peer" && subject === (other ?? subject));
    const [best] = peers.toSorted((one, next) => (next.rate ?? 0) - (one.rate ?? 0));
    if (ours === undefined || best === undefined) return [];
    const waits = [ours, best].map((each) => columns.p99.format(each.p99 ?? 0));
    const ratios = [best.dlockRateRatio, best.dlockCpuRatio].map((ratio) => formatRatio(ratio));
    return [[title, best.subject, ...ratios, waits.join(" / ")]];
  });
  return [["work", "other", "rate", "CPU", "p99: dlock / other"], ...rows];
}
