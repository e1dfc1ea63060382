/** The names of all figures, in the order of the tables. */
export const figureNames = [
  "rate",
  "cpu",
  "p50",
  "p99",
  "least",
  "most",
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
