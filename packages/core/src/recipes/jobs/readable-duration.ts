/** A unit is used only for values of at least 2, so that rounding loses little precision. */
const units = [
  ["days", 86_400_000],
  ["hours", 3_600_000],
  ["minutes", 60_000],
  ["seconds", 1_000],
] as const;

/** Formats a duration for a message, such as "21.6 hours". */
export function readableDuration(ms: number): string {
  const [unit, unitMs] = units.find(([, size]) => ms >= 2 * size) ?? [];
  return unitMs === undefined ? `${Math.max(0, Math.round(ms))} ms` : `${Number((ms / unitMs).toFixed(1))} ${unit}`;
}
