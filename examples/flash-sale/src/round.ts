import type { Method } from "./messages.js";
import type { Result } from "./result.js";

/** One way to run the sale, and the outcome that it is expected to have. */
export interface Round {
  readonly id: string;
  readonly title: string;
  readonly method: Method;
  /** True if one seller is stopped in the middle of a sale, for longer than its lock lives. */
  readonly pause: boolean;
  /** The number of parts of the stock. */
  readonly stripes: number;
  /** The expected outcome, in words. Some rounds are expected to oversell: they show what goes wrong. */
  readonly expected: string;
  isExpected(result: Result): boolean;
}

/** The rounds that are always played. */
export const rounds: readonly Round[] = [
  {
    id: "1",
    title: "no lock",
    method: "unlocked",
    pause: false,
    stripes: 1,
    expected: "overselling, because the sellers race",
    isExpected: ({ oversold }) => oversold > 0,
  },
  {
    id: "2",
    title: "withLock",
    method: "locked",
    pause: false,
    stripes: 1,
    expected: "each unit is sold once",
    isExpected: (result) => exact(result) && result.lost.length === 0,
  },
  {
    id: "3a",
    title: "withLock + pause",
    method: "locked",
    pause: true,
    stripes: 1,
    expected: "overselling, because a paused seller writes a stale stock",
    isExpected: ({ oversold, late, lost }) => oversold > 0 && late?.outcome === "sold" && lost.length === 1,
  },
  {
    id: "3b",
    title: "token + pause",
    method: "fenced",
    pause: true,
    stripes: 1,
    expected: "each unit is sold once, because the stale write is refused",
    isExpected: (result) => exact(result) && result.late?.outcome === "refused" && result.lost.length === 1,
  },
];

/** Returns the round in which each part of the stock has a lock of its own. */
export function stripedRound(stripes: number): Round {
  return {
    id: "2s",
    title: `${stripes} stripes`,
    method: "striped",
    pause: false,
    stripes,
    expected: "each unit is sold once, under whichever lock is free",
    isExpected: (result) => exact(result) && result.lost.length === 0,
  };
}

function exact({ units, sold, left }: Result): boolean {
  return sold === units && left === 0;
}
