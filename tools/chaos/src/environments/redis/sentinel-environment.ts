import { setTimeout as sleep } from "node:timers/promises";
import { startRedisSentinel } from "@dlock/testbed";
import type { Fault } from "../../faults/fault.js";
import type { Environment } from "../environment.js";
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
    entries: Array.from({ length: workers }, () => ({ url: redis.url })),
    drivers: redisDrivers,
    clientLinks: [],
    directEntry: { url: redis.url },
    // A failover takes two to three seconds, and holds must be able to outlive it.
    ttl: 4_000,
    timeScaleMs: 1_200,
    maxRecoveryMs: 10_000,
    deadWaiterDelayMs: 1_600,
    maxSubscribeMs,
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
