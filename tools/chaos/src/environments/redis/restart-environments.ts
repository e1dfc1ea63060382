import { startRedis, startRedisQuorum } from "@dlock/testbed";
import { crashed } from "../../faults/redis/crashed.js";
import { backdate, memberForgets } from "../../faults/redis/member-forgets.js";
import { type Environment, withOnlyFault } from "../environment.js";
import { maxSubscribeMs, redisDrivers } from "./redis-application.js";
import { redisCensus, redisResidue } from "./redis-residue.js";

/** Starts one server without `appendonly`. Its leases are so long that only the check after a reconnect is in time. */
export async function crashEnvironment(workers: number): Promise<Environment> {
  const redis = await startRedis({ appendonly: "no" });
  const environment: Environment = {
    name: "redis-crashes",
    entries: Array.from({ length: workers }, () => ({ url: redis.url })),
    drivers: redisDrivers,
    clientLinks: [],
    directEntry: { url: redis.url },
    basicWorkers: workers,
    ttl: 27_000,
    timeScaleMs: 2_500,
    maxRecoveryMs: 15_000,
    deadWaiterDelayMs: 1_600,
    maxSubscribeMs,
    faults: [],
    residue: () => redisResidue([redis.client]),
    census: () => redisCensus([redis.client]),
    stop: () => redis.stop(),
  };
  return withOnlyFault(environment, crashed(redis.server));
}

/** Starts a quorum of three that counts as long established, so that the rule for a new quorum does not apply. */
export async function oldQuorumEnvironment(workers: number): Promise<Environment> {
  const group = await startRedisQuorum(3);
  await Promise.all(group.nodes.map(backdate));
  const clients = group.nodes.map(({ client }) => client);
  const clientLinks = await Promise.all(Array.from({ length: workers }, () => group.link()));
  const environment: Environment = {
    name: "redis-quorum-old",
    combinesCounters: true,
    entries: clientLinks.map(({ addresses }) => ({
      url: `redis+quorum://${addresses.map(({ host, port }) => `${host}:${port}`).join(",")}`,
    })),
    drivers: redisDrivers,
    clientLinks,
    directEntry: { url: group.url },
    // `memberForgets` relies on no lease being longer than the ttl.
    basicWorkers: workers,
    ttl: 2_000,
    timeScaleMs: 800,
    maxRecoveryMs: 10_000,
    deadWaiterDelayMs: 0,
    faults: [],
    residue: () => redisResidue(clients),
    census: () => redisCensus(clients),
    stop: async () => {
      await group.stop();
      await Promise.all(clientLinks.map((link) => link.close()));
    },
  };
  return withOnlyFault(environment, memberForgets(group.nodes, clientLinks));
}
