import type { ServerOptions } from "../../engine/engine.js";
import { stopAll } from "../../engine/server.js";
import { until } from "../../processes/until.js";
import { RedisGroup, startNodes } from "./redis-group.js";
import type { RedisConfig } from "./redis-server.js";
import type { StartedRedis } from "./redis.js";

const slots = 16_384;
const timeoutMs = 90_000;

/**
 * Starts `size` masters that split the slots evenly, each with a replica if `replicated` is set. Resolves once the
 * cluster is ready.
 */
export async function startRedisCluster(
  size: number = 3,
  config: RedisConfig = {},
  { replicated = false, ...options }: ServerOptions & { readonly replicated?: boolean } = {},
): Promise<RedisCluster> {
  // Automatic failover is off, so a replica is promoted only when a test calls `promote`.
  const clustered = {
    "cluster-enabled": "yes",
    "cluster-node-timeout": "2000",
    "cluster-replica-no-failover": "yes",
    ...config,
  };
  const masters = await startNodes(size, clustered, options);
  const cluster = new RedisCluster(masters, replicated ? await startNodes(size, clustered, options) : []);
  try {
    await cluster.form();
    return cluster;
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

/** A Redis Cluster. A node that restarts without its data also loses its cluster configuration. */
export class RedisCluster extends RedisGroup {
  readonly #replicas: readonly StartedRedis[];

  constructor(nodes: readonly StartedRedis[], replicas: readonly StartedRedis[] = []) {
    super("redis+cluster", nodes);
    this.#replicas = replicas;
  }

  /** The replicas, each at the same index as its master in `nodes`. A promotion does not change either array. */
  get replicas(): readonly StartedRedis[] {
    return this.#replicas;
  }

  /** Joins empty nodes into a cluster. */
  async form(): Promise<void> {
    const [first, ...others] = [...this.nodes, ...this.#replicas];
    for (const [n, { client }] of this.nodes.entries()) {
      const from = Math.floor((n * slots) / this.nodes.length);
      const to = Math.floor(((n + 1) * slots) / this.nodes.length);
      await client.cluster("ADDSLOTS", ...Array.from({ length: to - from }, (_, slot) => from + slot));
      await client.cluster("SET-CONFIG-EPOCH", n + 1);
    }
    for (const { host, peerPort } of others) await first?.client.cluster("MEET", host, peerPort);
    await this.settle();
    for (const [n, replica] of this.#replicas.entries()) {
      const master = String(await this.nodes[n]?.client.cluster("MYID"));
      await replica.client.cluster("REPLICATE", master);
    }
    await this.settle();
  }

  /**
   * Resolves once every node knows all the others and reports a healthy cluster, and every replica is linked to its
   * master.
   */
  async settle(): Promise<void> {
    const all = [...this.nodes, ...this.#replicas];
    const expectedLines = ["cluster_state:ok", `cluster_slots_ok:${slots}`, `cluster_known_nodes:${all.length}`];
    for (const node of all) {
      const isReady = async (): Promise<boolean> => {
        const info = String(await node.client.cluster("INFO").catch(() => ""));
        const { role, master_link_status: link } = await node.info("replication").catch(() => ({}) as InfoFields);
        return expectedLines.every((line) => info.includes(`${line}\r\n`)) && (role === "master" || link === "up");
      };
      await until(isReady, timeoutMs, () => `${node.url} did not join the cluster`);
    }
  }

  /** Resolves with the current masters. */
  async masters(): Promise<readonly StartedRedis[]> {
    const all = [...this.nodes, ...this.#replicas];
    const roles = await Promise.all(all.map((node) => node.info("replication").catch(() => ({}) as InfoFields)));
    return all.filter((_, n) => roles[n]?.["role"] === "master");
  }

  /** Kills or pauses a master, and resolves once the cluster has promoted its replica. */
  async promote(master: StartedRedis, how: "kill" | "pause" = "kill"): Promise<void> {
    const replica = await this.#replicaOf(master);
    await replica.client.config("SET", "cluster-replica-no-failover", "no");
    await master.server[how]();
    const isPromoted = async (): Promise<boolean> => (await replica.info("replication"))["role"] === "master";
    await until(isPromoted, timeoutMs, () => `the cluster did not promote ${replica.url}`);
    await replica.client.config("SET", "cluster-replica-no-failover", "yes");
  }

  /** Swaps a master and its replica with CLUSTER FAILOVER, which loses no write. Resolves when the cluster is ready. */
  async failOver(master: StartedRedis): Promise<void> {
    const replica = await this.#replicaOf(master);
    // The master ignores the request until it has heard that the node is its replica.
    const id = String(await replica.client.cluster("MYID"));
    const isKnown = async (node: StartedRedis): Promise<boolean> =>
      new RegExp(`^${id} \\S+ \\S*slave`, "m").test(String(await node.client.cluster("NODES")));
    for (const node of await this.masters()) {
      await until(
        () => isKnown(node),
        timeoutMs,
        () => `${node.url} does not know the replica ${replica.url}`,
      );
    }
    await replica.client.cluster("FAILOVER");
    const isDemoted = async (): Promise<boolean> => (await master.info("replication"))["role"] === "slave";
    await until(isDemoted, timeoutMs, () => `the cluster did not promote ${replica.url}`);
    await this.settle();
  }

  override async stop(): Promise<void> {
    await stopAll([...this.nodes, ...this.#replicas]);
  }

  async #replicaOf(master: StartedRedis): Promise<StartedRedis> {
    for (const node of [...this.nodes, ...this.#replicas]) {
      if (node !== master && Number((await node.info("replication"))["master_port"]) === master.peerPort) return node;
    }
    throw new Error(`${master.url} has no replica`);
  }
}

type InfoFields = Readonly<Record<string, string>>;
