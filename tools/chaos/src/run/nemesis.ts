import { setTimeout as sleep } from "node:timers/promises";
import type { Random } from "@dlock/testbed/random";
import type { Environment } from "../environments/environment.js";
import type { Fault } from "../faults/fault.js";
import { type Event, now } from "../history/event.js";
import type { WorkerPool } from "../workers/worker-pool.js";

interface NemesisOptions {
  readonly faults: readonly Fault[];
  readonly environment: Environment;
  readonly workers: WorkerPool;
  readonly random: Random;
  readonly record: (event: Event) => void;
}

/** The nemesis pauses after this many faults, so that the recovery of every key can be checked. */
const calmAfter = 7;

/**
 * Injects one fault after another, until `isEnough` returns true for the number of effective faults. Some faults last
 * less than a ttl, and others longer.
 */
export async function injectFaults(
  { faults, environment, workers, random, record }: NemesisOptions,
  enough: (effective: number) => boolean,
): Promise<void> {
  const { ttl, timeScale = ttl } = environment;
  let [struck, effective, calm] = [0, 0, calmAfter];
  const left: Fault[] = [];
  for (let id = 1; !enough(effective); id++) {
    const rest = struck === calm ? environment.recovery : 0;
    if (rest > 0) calm += calmAfter;
    await sleep(random.between(0.3, 1.3) * timeScale + rest);
    // Draw without replacement, so that no kind of fault repeats before all others have occurred.
    if (left.length === 0) left.push(...faults);
    const fault = random.pick(left);
    left.splice(left.indexOf(fault), 1);
    const lasts = fault.brief ? 20 : random.between(0.3, 2.5) * (fault.outlasts ? ttl : timeScale);
    const say = (phase: "invoke" | "ok" | "fail" | "healed", more: { why?: string; missed?: boolean } = {}): void =>
      record({ ts: now(), proc: "nemesis", op: "fault", phase, id, fault: fault.name, ...more });
    say("invoke");
    try {
      const heal = await fault.strike({ random, workers, environment, lasts });
      if (!heal) {
        say("fail");
      } else {
        say("ok", heal.what === undefined ? {} : { why: heal.what });
        struck += 1;
        await sleep(lasts);
        const missed = (await persist(heal)) === false;
        if (!missed) effective += 1;
        say("healed", { missed });
      }
    } catch (error) {
      // The nemesis is not under test, so its own errors are only recorded, and the fault does not count.
      say("fail", { why: (error as Error).message });
      await environment.settle?.();
    }
  }
}

/** Retries the healing, because a restarting server may briefly find its port in use. */
async function persist(heal: () => Promise<unknown>): Promise<unknown> {
  for (let failures = 0; ; failures++) {
    try {
      return await heal();
    } catch (error) {
      if (failures === 3) throw error;
      await sleep(1_000);
    }
  }
}
