import { expect, type TestContext } from "vitest";
import { type Contender, type Side, start, ttl } from "./contender.js";
import { ms, type Section, shares, summary, violations } from "./history.js";
import { count, handOver, kill, stop } from "./scenes.js";

/** What a pair must achieve in addition to mutual exclusion. */
export interface Expectations {
  /** The milliseconds between a thread's release and its next acquire. */
  readonly rest: number;
  /** The minimum fraction of the sections that each side gets while both compete. */
  readonly share: number;
  /** The maximum milliseconds from a release until a waiter of the other side has the lock. */
  readonly wakeUp: number;
}

/**
 * Runs two processes of each side on one lock: 1,000 critical sections, then a slow, a paused and a killed holder of
 * each side. Checks the combined history and prints a summary.
 */
export async function checkPair(
  one: Side,
  other: Side,
  expectations: Expectations,
  context: TestContext,
): Promise<void> {
  // Start these sequentially, because the first start builds the program.
  const [a, b] = [await start(one, context), await start(other, context)];
  const [spareA, spareB] = await Promise.all([start(one, context), start(other, context)]);
  const counted = await count([a, b, spareA, spareB], { threads: 2, sections: 125, rest: expectations.rest });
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
  for (const share of shares(counted).values()) expect(share).toBeGreaterThan(expectations.share);
  for (const scene of handed) expect(gapIn(scene)).toBeLessThan(expectations.wakeUp);
}

/** A library that renews has to keep its lock for longer than the ttl. */
function longHold({ side }: Contender): number {
  return side.neverRenews ? ttl / 3 : 1.2 * ttl;
}

/** Returns the ms between the first two sections. */
function gapIn([first, second]: readonly Section[]): number {
  return Number(second?.from) - Number(first?.to);
}
