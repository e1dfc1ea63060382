import { InvalidArgumentError } from "commander";

const units: Readonly<Record<string, number>> = { d: 86_400_000, h: 3_600_000, m: 60_000, s: 1_000, ms: 1 };

/** The longest time that Node's timers, and so the options of dlock, accept. */
export const maxTimerMs: number = 2 ** 31 - 1;

/** Returns the ms of a text such as `5m`. A number without a unit means seconds, as for `flock` and `timeout`. */
export function parseDuration(text: string): number {
  const [, number, unit = "s"] = /^(\d*\.?\d+)(ms|[smhd])?$/.exec(text) ?? [];
  if (number === undefined) throw new InvalidArgumentError("Write a time such as 500ms, 30s, 5m, 2h or 1d.");
  return Math.round(Number(number) * (units[unit] ?? 1));
}

/** Returns a parser that refuses other times with their unit. Core would name its limits in ms, which a command line reads as seconds. */
export function durationWithin(minMs: number, maxMs: number = maxTimerMs): (text: string) => number {
  return (text) => {
    const ms = parseDuration(text);
    if (ms < minMs) throw new InvalidArgumentError(`Write a time of at least ${formatDuration(minMs)}.`);
    if (ms > maxMs) throw new InvalidArgumentError(`Write a time of at most ${formatDuration(maxMs)}.`);
    return ms;
  };
}

/** Returns the ms in the largest unit of which there are at least two. */
export function formatDuration(ms: number): string {
  const [unit = "ms", size = 1] = Object.entries(units).find(([, one]) => ms >= 2 * one) ?? [];
  return `${Math.floor(Math.max(ms, 0) / size)}${unit}`;
}
