import type { Cluster, Redis } from "ioredis";

/** Connects to nothing. */
export class Nowhere {
  async connect(): Promise<never> {
    throw new Error("this client is only looked at");
  }

  disconnect(): void {}
}

/** No connection is made, and the options of all nodes are left out. */
const lookedAt = {
  lazyConnect: true,
  clusterRetryStrategy: () => null,
  clusterNodeRetryStrategy: null,
  enableReadyCheck: false,
  shardedSubscribers: false,
  redisOptions: { username: undefined, password: undefined, tls: undefined, Connector: Nowhere },
} as unknown as object;

/**
 * Resolves with a client for each node that a cluster begins with. None is connected: they tell the class of the clients, the address that the driver finds
 * for a host, and the options that a node has of its own. Rejects if a host is not found.
 *
 * Undocumented: a cluster makes them before it has a connection. Seen in ioredis 5.4.1 to 6.2.0 and iovalkey 0.4.0.
 */
export function startNodesOf(cluster: Cluster): Promise<readonly Redis[]> {
  // The driver makes these clients when it connects, and shows them by an event.
  const copy = cluster.duplicate([], lookedAt);
  const nodes: Redis[] = [];
  return new Promise((resolve, reject) => {
    copy.on("error", () => {});
    copy.on("+node", (node: Redis) => {
      if (nodes.push(node) > 1) return;
      // All of them are made in one step.
      queueMicrotask(() => {
        copy.disconnect();
        resolve(nodes);
      });
    });
    copy.connect().catch(reject);
  });
}
