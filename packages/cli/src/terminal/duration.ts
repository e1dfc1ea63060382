import { parseDuration as parseWithUnit } from "@dlock/core/adapter";
import { InvalidArgumentError } from "commander";

const units: Readonly<Record<string, number>> = { d: 86_400_000, h: 3_600_000, m: 60_000, s: 1_000, ms: 1 };

/** The maximum delay of Node's timers, and therefore of dlock's duration options. */
export const maxTimerMs: number = 2 ** 31 - 1;

/**
 * Converts a duration such as `5m` to milliseconds. A number without a unit means seconds, as in `flock` and `timeout`.
 */
export function parseDuration(text: string): number {
  const ms = parseWithUnit(/^[\d.\s]+$/.test(text) ? `${text}s` : text);
  if (ms === undefined) throw new InvalidArgumentError("Write a time such as 500ms, 30s, 5m, 2h or 1d.");
  return ms;
}

/**
 * Returns a duration parser that checks a range, and states the limit with its unit. Core's own error would state it in
 * milliseconds, which would mislead here, where a bare number means seconds.
 */
export function durationWithin(minMs: number, maxMs: number = maxTimerMs): (text: string) => number {
  return (text) => {
    const ms = parseDuration(text);
    if (ms < minMs) throw new InvalidArgumentError(`Write a time of at least ${formatDuration(minMs)}.`);
    if (ms > maxMs) throw new InvalidArgumentError(`Write a time of at most ${formatDuration(maxMs)}.`);
    return ms;
  };
}

/** Formats a duration in the largest unit that gives a value of at least 2, such as `90s` or `5m`. */
export function formatDuration(ms: number): string {
  const [unit = "ms", size = 1] = Object.entries(units).find(([, unitMs]) => ms >= 2 * unitMs) ?? [];
  return `${Math.floor(Math.max(ms, 0) / size)}${unit}`;
}
