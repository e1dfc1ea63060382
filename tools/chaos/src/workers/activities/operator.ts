import { setTimeout as sleep } from "node:timers/promises";
import type { HolderStatus } from "@dlock/core";
import { now } from "../../history/event.js";
import type { WorkerContext } from "../worker-context.js";

/**
 * Releases locks by force, as an operator would. It touches only the first key of each kind, because the checkers have
 * to excuse a holder that may have been evicted.
 */
export async function forceReleases(context: WorkerContext): Promise<void> {
  const { config, random, opened, record } = context;
  const { exclusive, shared, limited } = config.keys;
  const keys = [exclusive, shared, limited].flatMap((ofKind) => ofKind.slice(0, 1));
  while (!context.isStopping()) {
    const key = random.pick(keys);
    try {
      const { holders } = await opened.locks.inspect(key);
      if (holders.length > 0) await forceRelease(context, key, random.pick(holders));
    } catch (error) {
      record({ op: "trouble", what: String(error) });
    }
    await sleep(random.between(0, 3) * config.timeScaleMs);
  }
}

async function forceRelease(
  { config, random, opened, record }: WorkerContext,
  key: string,
  { fencingToken, owner }: HolderStatus,
): Promise<void> {
  const grace = random.chance(0.2) ? 0 : 2 * config.ttl;
  const call = { op: "force", key, token: String(fencingToken), owner, graceEnd: now() + grace } as const;
  record({ ...call, phase: "invoke" });
  try {
    const { certain, ended } = await opened.locks.forceRelease(key, { fencingToken, grace });
    record({ ...call, phase: certain ? "certain" : "uncertain", hasMatched: ended.length > 0 });
  } catch (error) {
    record({ ...call, phase: "info", why: String(error) });
  }
}
