import type { FigureName } from "./figures.js";

interface Column {
  readonly title: string;
  readonly format: (value: number) => string;
}

const digits = (value: number) => value.toLocaleString("en", { maximumSignificantDigits: 3 }).replaceAll(",", " ");
const ms = (value: number) => `${digits(value)} ms`;
const micros = (value: number) => `${digits(value)} µs`;
const kilobytes = (value: number) => `${digits(value / 1_000)} kB`;
const percent = (value: number) => `${digits(100 * value)} %`;

/** The column of each figure. */
export const columns: Readonly<Record<FigureName, Column>> = {
  rate: { title: "locks/s", format: digits },
  cpu: { title: "client CPU", format: micros },
  p50: { title: "wait, median", format: ms },
  p99: { title: "wait, p99", format: ms },
  least: { title: "served, least", format: digits },
  most: { title: "served, most", format: digits },
  serverCpu: { title: "server CPU", format: micros },
  scripts: { title: "scripts", format: digits },
  commands: { title: "commands", format: digits },
  bytes: { title: "bytes", format: digits },
  import: { title: "import", format: ms },
  firstLock: { title: "first lock", format: ms },
  heapPerHold: { title: "heap of a hold", format: kilobytes },
  cpuOfHolds: { title: "CPU of all holds", format: percent },
  heapPerWaiter: { title: "heap of a waiter", format: kilobytes },
  cpuOfWaiters: { title: "CPU of all waiters", format: percent },
};

/** Returns a ratio with two digits behind the point. */
export const formatRatio = (value: number | undefined): string => value?.toFixed(2) ?? "";
