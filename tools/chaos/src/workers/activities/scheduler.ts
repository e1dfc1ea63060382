import { setTimeout as sleep } from "node:timers/promises";
import type { Lock } from "@dlock/core";
import { now } from "../../history/event.js";
import type { WorkerContext } from "../worker-context.js";

/** The period of the job, as a multiple of the ttl. */
export const periodInTtls = 3;

/** Calls `once` at every tick. All workers read the same clock, so their ticks coincide. */
export async function runSchedule(context: WorkerContext): Promise<void> {
  const periodMs = periodInTtls * context.config.ttl;
  const calls: Promise<void>[] = [];
  let tick = 0;
  for (;;) {
    tick = Math.max(tick + 1, Math.ceil(now() / periodMs));
    // A worker stops only at a tick, because closing its locks earlier can end the lock of its last run.
    await sleep(tick * periodMs - now());
    if (context.isStopping()) break;
    calls.push(runTick(context, tick, periodMs));
  }
  await Promise.all(calls);
}

/** Calls `once`, and records whether the job ran, was skipped silently, or ended with an error or a warning. */
export async function runTick({ config, opened, record }: WorkerContext, tick: number, every: number): Promise<void> {
  const call = { op: "tick", key: config.keys.job, tick } as const;
  const job = ({ signal }: Lock): void => {
    signal.addEventListener("abort", () => record({ ...call, phase: "lost" }));
    record({ ...call, phase: "run" });
  };
  record({ ...call, phase: "invoke" });
  let warning: string | undefined;
  const stopListening = opened.locks.on("warning", ({ message }) => {
    // A run keeps its lock for an hour if the server's clock was that far ahead. Without a clock fault, `residue`
    // reports such a lock.
    if (/stays blocked for [\d.]+ minutes/.test(message)) warning = message;
  });
  try {
    const ran = await opened.once(opened.locks, call.key, { every, ttl: config.ttl }, job);
    if (!ran && warning !== undefined) record({ ...call, phase: "info", why: warning });
    else record({ ...call, phase: ran ? "ok" : "skipped" });
  } catch (error) {
    record({ ...call, phase: "info", why: String(error) });
  } finally {
    stopListening();
  }
}
