import { createHash } from "node:crypto";
import type { Scheduler } from "./scheduler.js";

interface TraceEvent {
  readonly at: number;
  readonly machine: string;
  readonly key: string | undefined;
  readonly text: string;
}

/** The events of one run, in the order in which they happened. */
export class Trace {
  readonly #scheduler: Scheduler;
  readonly #events: TraceEvent[] = [];

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler;
  }

  add(text: string, key?: string): void {
    const { now, current } = this.#scheduler;
    this.#events.push({ at: now, machine: current.name, key, text });
  }

  /** Returns a line for each event. With `aboutKey`, it leaves out the events of other locks. */
  lines(aboutKey = ""): string[] {
    return this.#events
      .filter(({ key }) => key === undefined || key.startsWith(aboutKey))
      .map(({ at, machine, key, text }) => {
        const subject = key === undefined ? "" : `"${key}" `;
        return `${at.toFixed(3).padStart(11)}  ${machine.padEnd(9)} ${subject}${text}`;
      });
  }

  digest(): string {
    return createHash("sha256").update(this.lines().join("\n")).digest("hex").slice(0, 16);
  }
}
