import { setTimeout as sleep } from "node:timers/promises";
import { startRedisSentinel } from "@dlock/testbed";
import type { Fault } from "../../faults/fault.js";
import type { Environment } from "../environment.js";
import { redisDrivers, untilListening } from "./redis-application.js";
import { redisCensus, redisResidue } from "./redis-residue.js";

/**
 * Starts a primary, a replica and a sentinel. This setup has no links, because clients get the primary's address from
 * the sentinel.
 */
export async function sentinelEnvironment(workers: number): Promise<Environment> {
  const redis = await startRedisSentinel();
  const promotion = (name: string, how: "kill" | "pause", behind: boolean): Fault => ({
    name,
    forgets: true,
    async strike({ lasts }) {
      if (behind) {
        redis.replication.freeze();
        await sleep(lasts);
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
    timeScale: 1_200,
    recovery: 10_000,
    deadWaiter: 1_600,
    untilListening,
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
