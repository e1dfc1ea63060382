import { startRedisCluster } from "@dlock/testbed";
import type { Fault } from "../../faults/fault.js";
import { serverFaults } from "../../faults/server-faults.js";
import type { Environment } from "../environment.js";
import { redisDrivers, maxSubscribeMs } from "./redis-application.js";
import { redisCensus, redisResidue } from "./redis-residue.js";

/**
 * Starts a cluster of three masters with one replica each. This setup has no links, because clients discover the
 * addresses of the nodes from the cluster and would bypass a proxy.
 */
export async function clusterEnvironment(workers: number): Promise<Environment> {
  const config = { "cluster-node-timeout": "1000", "cluster-require-full-coverage": "no" };
  const cluster = await startRedisCluster(3, config, { replicated: true });
  let next = 0;
  const nextMaster = async () => {
    const masters = await cluster.masters();
    const master = masters[next++ % masters.length];
    if (!master) throw new Error("The cluster has no master.");
    return master;
  };
  const promoted: Fault = {
    name: "promoted",
    mayForgetHolds: true,
    promise: "told-soon",
    async inject() {
      const master = await nextMaster();
      await cluster.promote(master);
      return async () => {
        await master.server.restart({ keepData: true });
        await cluster.settle();
      };
    },
  };
  // These faults do not promote the replica, so acknowledged holds must survive them.
  const outageFaults = serverFaults(async () => (await nextMaster()).server).map((fault): Fault => ({
    ...fault,
    async inject(context) {
      const heal = await fault.inject(context);
      return heal && (() => heal().then(() => cluster.settle()));
    },
  }));
  return {
    name: "redis-cluster",
    entries: Array.from({ length: workers }, () => ({ url: cluster.url })),
    drivers: redisDrivers,
    clientLinks: [],
    directEntry: { url: cluster.url },
    // A failover takes two to three seconds, and holds must be able to outlive it.
    ttl: 4_000,
    timeScaleMs: 1_200,
    maxRecoveryMs: 10_000,
    deadWaiterDelayMs: 1_600,
    maxSubscribeMs,
    faults: [...outageFaults, promoted],
    settle: () => cluster.settle(),
    residue: async () => redisResidue((await cluster.masters()).map(({ client }) => client)),
    census: async () => redisCensus((await cluster.masters()).map(({ client }) => client)),
    stop: () => cluster.stop(),
  };
}
