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
const faultsBetweenPauses = 7;

/**
 * Injects one fault after another, until `isEnough` returns true for the number of effective faults. Some faults last
 * less than a ttl, and others longer.
 */
export async function injectFaults(
  { faults, environment, workers, random, record }: NemesisOptions,
  isEnough: (effective: number) => boolean,
): Promise<void> {
  const { ttl, timeScaleMs = ttl } = environment;
  let [injected, effective, nextPauseAfter] = [0, 0, faultsBetweenPauses];
  const remaining: Fault[] = [];
  for (let id = 1; !isEnough(effective); id++) {
    const pauseMs = injected === nextPauseAfter ? environment.maxRecoveryMs : 0;
    if (pauseMs > 0) nextPauseAfter += faultsBetweenPauses;
    await sleep(random.between(0.3, 1.3) * timeScaleMs + pauseMs);
    // Draw without replacement, so that no kind of fault repeats before all others have occurred.
    if (remaining.length === 0) remaining.push(...faults);
    const fault = random.pick(remaining);
    remaining.splice(remaining.indexOf(fault), 1);
    const durationMs = fault.isInstant ? 20 : random.between(0.3, 2.5) * (fault.scalesWithTtl ? ttl : timeScaleMs);
    const recordPhase = (
      phase: "invoke" | "ok" | "fail" | "healed",
      details: { why?: string; missed?: boolean; spared?: readonly string[] | undefined } = {},
    ): void => record({ ts: now(), proc: "nemesis", op: "fault", phase, id, fault: fault.name, ...details });
    recordPhase("invoke");
    try {
      const heal = await fault.inject({ random, workers, environment, durationMs });
      if (!heal) {
        recordPhase("fail");
      } else {
        recordPhase("ok", { spared: heal.spared, ...(heal.variant !== undefined && { why: heal.variant }) });
        injected += 1;
        await sleep(durationMs);
        const missed = (await healWithRetries(heal)) === false;
        if (!missed) effective += 1;
        recordPhase("healed", { missed });
      }
    } catch (error) {
      // The nemesis is not under test, so its own errors are only recorded, and the fault does not count.
      recordPhase("fail", { why: (error as Error).message });
      await environment.settle?.();
    }
  }
}

/** Retries the healing, because a restarting server may briefly find its port in use. */
async function healWithRetries(heal: () => Promise<unknown>): Promise<unknown> {
  for (let failures = 0; ; failures++) {
    try {
      return await heal();
    } catch (error) {
      if (failures === 3) throw error;
      await sleep(1_000);
    }
  }
}
