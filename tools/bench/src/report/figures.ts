/** The names of all figures, in column order. */
export const figureNames = [
  "rate",
  "cpu",
  "allocated",
  "p50",
  "p99",
  "maxWait",
  "handOff",
  "minServed",
  "maxServed",
  "requests",
  "roundTrips",
  "acquireTrips",
  "firstLockTrips",
  "writes",
  "flushes",
  "pingP50",
  "pingP99",
  "serverCpu",
  "scripts",
  "commands",
  "bytes",
  "import",
  "firstLock",
  "heapPerHold",
  "cpuOfHolds",
  "heapPerWaiter",
  "cpuOfWaiters",
] as const;

/** One of `figureNames`. */
export type FigureName = (typeof figureNames)[number];
/** The figures of one measurement. */
export type Figures = Partial<Readonly<Record<FigureName, number>>>;
