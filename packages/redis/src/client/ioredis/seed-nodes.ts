import type { Cluster, Redis } from "ioredis";

/** An ioredis connector that never connects. */
export class NullConnector {
  async connect(): Promise<never> {
    throw new Error("this client is only inspected and must not connect");
  }

  disconnect(): void {}
}

/**
 * Options for a copy of the cluster client that opens no connection. The shared credentials are cleared, so that only
 * each node's own options remain.
 */
const inspectOnlyOptions = {
  lazyConnect: true,
  clusterRetryStrategy: () => null,
  clusterNodeRetryStrategy: null,
  enableReadyCheck: false,
  shardedSubscribers: false,
  redisOptions: { username: undefined, password: undefined, tls: undefined, Connector: NullConnector },
} as unknown as object;

/**
 * Resolves with an unconnected client for each of the cluster's seed nodes. These clients give us the client class, the
 * resolved address of each host, and each node's own options. Rejects if a host name cannot be resolved.
 *
 * This relies on undocumented behaviour: a `Cluster` creates these clients before it has a connection. Verified with
 * ioredis 5.4.1 to 6.2.0 and iovalkey 0.4.0.
 */
export function resolveSeedNodes(cluster: Cluster): Promise<readonly Redis[]> {
  // BullMQ's wrapper replaces `duplicate` with a function that ignores our options, so prefer the method of the class.
  const prototype = Object.getPrototypeOf(cluster) as Partial<Cluster> | null;
  // ioredis creates the clients during `connect` and emits "+node" for each.
  const copy = prototype?.duplicate?.call(cluster, [], inspectOnlyOptions) ?? cluster.duplicate([], inspectOnlyOptions);
  const nodes: Redis[] = [];
  return new Promise((resolve, reject) => {
    copy.on("error", () => {});
    copy.on("+node", (node: Redis) => {
      nodes.push(node);
      if (nodes.length > 1) return;
      // All clients are created synchronously, so the array is complete by the next microtask.
      queueMicrotask(() => {
        copy.disconnect();
        resolve(nodes);
      });
    });
    copy.connect().catch(reject);
  });
}
