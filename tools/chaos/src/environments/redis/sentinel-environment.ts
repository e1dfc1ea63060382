import { setTimeout as sleep } from "node:timers/promises";
import { startRedisSentinel, startSentinelGroup } from "@dlock/testbed";
import type { Fault } from "../../faults/fault.js";
import { plannedChange } from "../../faults/planned-change.js";
import { type Environment, withOnlyFault } from "../environment.js";
import { redisDrivers, maxSubscribeMs } from "./redis-application.js";
import { redisCensus, redisResidue } from "./redis-residue.js";

/**
 * Starts a primary, a replica and a sentinel. This setup has no links, because clients get the primary's address from
 * the sentinel.
 */
export async function sentinelEnvironment(workers: number): Promise<Environment> {
  const redis = await startRedisSentinel();
  const promotion = (name: string, how: "kill" | "pause", behind: boolean): Fault => ({
    name,
    mayForgetHolds: true,
    // A paused primary keeps its connections, so the pause is the short one, which a busy machine can use up.
    promise: how === "kill" ? "told-first" : "told-soon",
    async inject({ durationMs }) {
      if (behind) {
        redis.replication.freeze();
        await sleep(durationMs);
      }
      await redis.promote(how);
      return () => redis.rejoin();
    },
  });
  return {
    name: "redis-sentinel",
    ...settingsFor(redis.url, workers),
    faults: [
      promotion("promoted", "kill", false),
      promotion("promoted-behind", "kill", true),
      promotion("promoted-paused", "pause", true),
    ],
    residue: () => redisResidue([redis.primary.client]),
    census: () => redisCensus([redis.primary.client]),
    stop: () => redis.stop(),
  };
}

/** Starts a primary, a replica and three sentinels with their default timings, for planned failovers. */
export async function sentinelGroupEnvironment(workers: number): Promise<Environment> {
  const group = await startSentinelGroup();
  const failover = plannedChange("planned-failover", {
    switchOver: () => group.failOver(),
    async finish() {
      // Leave the demotion to the sentinels, so that the former primary accepts writes for as long as in production.
      await group.untilReplicated();
      await group.demoteFormerPrimary();
    },
  });
  const environment: Environment = {
    name: "redis-sentinel-group",
    ...settingsFor(group.url, workers),
    faults: [],
    residue: () => redisResidue([group.primary.client]),
    census: () => redisCensus([group.primary.client]),
    stop: () => group.stop(),
  };
  return withOnlyFault(environment, failover);
}

function settingsFor(
  url: string,
  workers: number,
): Omit<Environment, "name" | "faults" | "residue" | "census" | "stop"> {
  return {
    entries: Array.from({ length: workers }, () => ({ url })),
    drivers: redisDrivers,
    clientLinks: [],
    directEntry: { url },
    // A failover takes two to three seconds, and holds must be able to outlive it.
    ttl: 4_000,
    timeScaleMs: 1_200,
    maxRecoveryMs: 10_000,
    deadWaiterDelayMs: 1_600,
    maxSubscribeMs,
  };
}
