import type { ServerOptions } from "../../engine/engine.js";
import { stopAll } from "../../engine/server.js";
import { loopback } from "../../network/free-port.js";
import { ServerLinks } from "../../network/server-links.js";
import { until } from "../../processes/until.js";
import type { RedisConfig } from "./redis-server.js";
import { startRedisAs, startRedis } from "./redis.js";
import type { RedisLink, StartedRedis } from "./redis.js";

const name = "dlock";
const timeoutMs = 90_000;

interface SentinelOptions extends ServerOptions {
  /** How long the primary must be unreachable before a failover. The default is 1,000, and Sentinel's own is 30,000. */
  readonly downAfterMs?: number;
}

/** Starts a primary, a replica that replicates through a link, and a single sentinel that monitors them. */
export async function startRedisSentinel(
  config: RedisConfig = {},
  { downAfterMs = 1_000, ...options }: SentinelOptions = {},
): Promise<RedisSentinel> {
  const started: StartedRedis[] = [];
  const start = async (starting: Promise<StartedRedis>): Promise<StartedRedis> => {
    started.push(await starting);
    return starting;
  };
  try {
    const [primary, replica] = [await start(startRedis(config, options)), await start(startRedis(config, options))];
    const deployment = new RedisSentinel(primary, replica, await start(startSentinel(config, options)), downAfterMs);
    await deployment.watch();
    return deployment;
  } catch (error) {
    await stopAll(started);
    throw error;
  }
}

function startSentinel(config: RedisConfig, options: ServerOptions): Promise<StartedRedis> {
  const tlsDirectives = Object.entries(config).filter(([directive]) => directive.startsWith("tls-"));
  return startRedisAs("sentinel", Object.fromEntries(tlsDirectives), options);
}

/** A primary and a replica, monitored by a sentinel. */
export class RedisSentinel {
  /** A `redis+sentinel://` URL with the sentinel's address and the primary's name. */
  readonly url: string;
  /** Like `url`, but with the sentinel's TLS address. */
  readonly secureUrl: string;
  readonly name: string = name;
  readonly sentinel: StartedRedis;
  readonly #downAfterMs: number;
  #primary: StartedRedis;
  #replica: StartedRedis;
  #replication: RedisLink | undefined;

  constructor(primary: StartedRedis, replica: StartedRedis, sentinel: StartedRedis, downAfterMs: number) {
    this.#downAfterMs = downAfterMs;
    this.#primary = primary;
    this.#replica = replica;
    this.sentinel = sentinel;
    this.url = `redis+sentinel://${sentinel.host}:${sentinel.port}/${name}`;
    this.secureUrl = `redis+sentinel://${sentinel.host}:${sentinel.peerPort}/${name}?tls=true`;
  }

  get primary(): StartedRedis {
    return this.#primary;
  }

  get replica(): StartedRedis {
    return this.#replica;
  }

  /** The link that carries replication. A failover loses the writes that were made while it was frozen. */
  get replication(): RedisLink {
    if (!this.#replication) throw new Error("Replication has not started. Call watch() first.");
    return this.#replication;
  }

  /** Starts replication and monitoring, and resolves once the sentinel has discovered both servers. */
  async watch(): Promise<void> {
    await this.#startReplication();
    const { client } = this.sentinel;
    await client.call("SENTINEL", "MONITOR", name, this.#primary.host, this.#primary.peerPort, 1);
    await client.call("SENTINEL", "SET", name, "down-after-milliseconds", this.#downAfterMs);
    // The replica connects to the link's address, which the sentinel does not recognize as the primary. The sentinel
    // tolerates that only until this timeout expires.
    await client.call("SENTINEL", "SET", name, "failover-timeout", 600_000);
    await this.#untilDiscovered();
  }

  /**
   * Kills or pauses the primary, and resolves once the sentinel has promoted the replica and announces it. The
   * `primary` and `replica` properties then swap.
   */
  async promote(how: "kill" | "pause" = "kill"): Promise<void> {
    await this.#primary.server[how]();
    const { peerPort: port } = this.#replica;
    const isAnnounced = async (): Promise<boolean> => {
      const address = (await this.sentinel.client.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", name)) as string[] | null;
      return Number(address?.[1]) === port && (await this.#replica.info("replication"))["role"] === "master";
    };
    await until(isAnnounced, timeoutMs, () => `the sentinel did not promote ${this.#replica.url}`);
    [this.#primary, this.#replica] = [this.#replica, this.#primary];
  }

  /** Restarts the former primary as a replica of the current one, so that `promote` can be called again. */
  async rejoin(): Promise<void> {
    await this.#replica.server.restart({ keepData: true });
    await this.#replication?.close();
    // The sentinel polls a replica only every ten seconds. Monitoring from scratch makes it poll immediately.
    await this.sentinel.client.call("SENTINEL", "REMOVE", name);
    await this.watch();
  }

  /** Opens links to the primary, the replica and the sentinel, in that order. Pass their `natMap` to the client. */
  link(): Promise<ServerLinks> {
    return ServerLinks.to([this.#primary, this.#replica, this.sentinel]);
  }

  async stop(): Promise<void> {
    await stopAll([this.sentinel, this.#replica, this.#primary]);
  }

  async #startReplication(): Promise<void> {
    this.#replication = await this.#primary.link();
    await this.#replica.client.replicaof(loopback, this.#replication.port);
    const isReplicating = async (): Promise<boolean> =>
      (await this.#replica.info("replication"))["master_link_status"] === "up";
    await until(
      isReplicating,
      timeoutMs,
      () => `${this.#replica.url} did not start replicating from ${this.#primary.url}`,
    );
  }

  async #untilDiscovered(): Promise<void> {
    const isDiscovered = async (): Promise<boolean> => {
      const replicas = (await this.sentinel.client.call("SENTINEL", "REPLICAS", name)) as readonly unknown[];
      const reply = JSON.stringify(replicas);
      return replicas.length === 1 && reply.includes('"master-link-status","ok"') && reply.includes('"flags","slave"');
    };
    await until(isDiscovered, timeoutMs, () => `the sentinel did not discover ${this.#replica.url}`);
  }
}
