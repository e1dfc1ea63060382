import type { Census } from "../environments/environment.js";

/** What the process of a load says about itself. */
export interface ProcessSample {
  /** Bytes in use after a collection, with buffers. */
  readonly heap: number;
  /** Open files and sockets, and the timers that keep the process alive. */
  readonly handles: number;
  /** Number of sections since the start. */
  readonly sections: number;
}

/** One look at a process and its servers. */
export interface Sample extends ProcessSample, Census {
  /** Time since the start. */
  readonly seconds: number;
}

/** Number of samples, however long the soak is. */
export const sampleCount = 60;

/** What must not grow. */
export const measures = ["heap", "handles", "connections", "stored"] as const;
/** The name of a measure. */
export type Measure = (typeof measures)[number];
