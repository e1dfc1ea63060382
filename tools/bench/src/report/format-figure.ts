import type { FigureName, Figures } from "./figures.js";

interface Column {
  readonly title: string;
  readonly format: (value: number) => string;
}

const digits = (value: number) => value.toLocaleString("en", { maximumSignificantDigits: 3 });
const ms = (value: number) => `${digits(value)} ms`;
const micros = (value: number) => `${digits(value)} µs`;
const kilobytes = (value: number) => `${digits(value / 1_000)} kB`;
const count = (value: number) => value.toFixed(1);
const percent = (value: number) => `${digits(100 * value)}%`;

/** The column of each figure. */
export const columns: Readonly<Record<FigureName, Column>> = {
  rate: { title: "locks/s", format: digits },
  cpu: { title: "client CPU", format: micros },
  allocated: { title: "allocated", format: kilobytes },
  p50: { title: "p50 wait", format: ms },
  p99: { title: "p99 wait", format: ms },
  maxWait: { title: "max wait", format: ms },
  handOff: { title: "hand-off", format: ms },
  minServed: { title: "min served", format: digits },
  maxServed: { title: "max served", format: digits },
  requests: { title: "requests", format: count },
  roundTrips: { title: "round trips", format: count },
  acquireTrips: { title: "round trips to acquire", format: count },
  firstLockTrips: { title: "round trips of the first lock", format: count },
  writes: { title: "writes", format: count },
  flushes: { title: "flushes", format: count },
  pingP50: { title: "p50 ping", format: ms },
  pingP99: { title: "p99 ping", format: ms },
  serverCpu: { title: "server CPU", format: micros },
  scripts: { title: "scripts", format: digits },
  commands: { title: "commands", format: digits },
  bytes: { title: "bytes", format: digits },
  import: { title: "import", format: ms },
  firstLock: { title: "first lock", format: ms },
  heapPerHold: { title: "heap per hold", format: kilobytes },
  cpuOfHolds: { title: "CPU of all holds", format: percent },
  heapPerWaiter: { title: "heap per waiter", format: kilobytes },
  cpuOfWaiters: { title: "CPU of all waiters", format: percent },
};

/** Formats one figure with its unit. Returns an empty string if it was not measured. */
export function formatFigure(figures: Figures, name: FigureName): string {
  const value = figures[name];
  return value === undefined ? "" : columns[name].format(value);
}

/** Formats a ratio with two decimals. */
export const formatRatio = (value: number | undefined): string => value?.toFixed(2) ?? "";
