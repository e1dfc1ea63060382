import { expect, type TestContext } from "vitest";
import { type Contender, type Side, start, ttl } from "./contender.js";
import { ms, type Section, shares, summary, violations } from "./history.js";
import { count, handOver, kill, stop } from "./scenes.js";

/** What a pair promises beside exclusion. */
export interface Terms {
  /** ms between a release and the next acquire of a thread. */
  readonly rest: number;
  /** The part of the sections that each side gets at least while both ask, from 0 to 1. */
  readonly share: number;
  /** ms after a release within which a waiter of the other side has the lock. */
  readonly wakeUp: number;
}

/**
 * Lets two processes of each side share one lock: 1 000 critical sections, then a slow, a stopped and a killed holder of each side. Checks the
 * history of all that, and prints what it shows.
 */
export async function checkPair(one: Side, other: Side, terms: Terms, context: TestContext): Promise<void> {
  // One after the other: the first one builds the program.
  const [a, b] = [await start(one, context), await start(other, context)];
  const [spareA, spareB] = await Promise.all([start(one, context), start(other, context)]);
  const counted = await count([a, b, spareA, spareB], { threads: 2, sections: 125, rest: terms.rest });
  const handed = [await handOver(a, b, longHold(a)), await handOver(b, a, longHold(b))];
  const stopped = [await stop(a, spareB, spareA), await stop(b, spareA, spareB)];
  const killed = [await kill(a, spareB), await kill(b, spareA)];
  const wrong = violations([...counted, ...handed.flat(), ...stopped.flat(), ...killed.flat()]);
  const report = [
    `${context.task.name}: ${wrong.length} violations`,
    summary(counted),
    `  after a release: ${handed.map((scene) => `${scene[1]?.side} in ${ms(gapIn(scene))}`).join(", ")}`,
    `  after the ttl of a stopped holder: ${stopped.map((scene) => `${scene[1]?.side} in ${ms(gapIn(scene))}`).join(", ")}`,
    `  after the ttl of a killed holder: ${killed.map((scene) => `${scene[1]?.side} in ${ms(gapIn(scene))}`).join(", ")}`,
  ];
  process.stdout.write(`${report.join("\n")}\n`);
  expect(wrong.slice(0, 5)).toEqual([]);
  expect(counted).toHaveLength(1_000);
  for (const share of shares(counted).values()) expect(share).toBeGreaterThan(terms.share);
  for (const scene of handed) expect(gapIn(scene)).toBeLessThan(terms.wakeUp);
}

/** A library that renews has to keep its lock for longer than the ttl. */
function longHold({ side }: Contender): number {
  return side.neverRenews ? ttl / 3 : 1.2 * ttl;
}

/** Returns the ms between the first two sections. */
function gapIn([first, second]: readonly Section[]): number {
  return Number(second?.from) - Number(first?.to);
}
