import type { Census } from "../environments/environment.js";

/** The resource usage that the load process reports. */
export interface ProcessSample {
  /** The bytes in use after a garbage collection, including buffers. */
  readonly heap: number;
  /** Open files and sockets, and the timers that keep the process alive. */
  readonly handles: number;
  /** The number of completed operations since the start. */
  readonly sections: number;
}

/** One measurement of the load process and its servers. */
export interface Sample extends ProcessSample, Census {
  /** The time since the start. */
  readonly seconds: number;
}

/** The number of samples, regardless of the duration of the soak test. */
export const sampleCount = 60;

/** The quantities that must not grow. */
export const measures = ["heap", "handles", "connections", "stored"] as const;
export type Measure = (typeof measures)[number];
