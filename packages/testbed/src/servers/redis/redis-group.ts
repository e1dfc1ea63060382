import type { ServerOptions } from "../../engine/engine.js";
import { stopAll } from "../../engine/server.js";
import { ServerLinks } from "../../network/server-links.js";
import type { RedisConfig } from "./redis-server.js";
import { startRedis } from "./redis.js";
import type { StartedRedis } from "./redis.js";

/** Starts independent servers for a quorum. */
export async function startRedisQuorum(
  size: number = 3,
  config: RedisConfig = {},
  options: ServerOptions = {},
): Promise<RedisGroup> {
  return new RedisGroup("redis+quorum", await startNodes(size, config, options));
}

/** Starts several servers. If one fails to start, stops the others and rejects. */
export async function startNodes(
  size: number,
  config: RedisConfig,
  options: ServerOptions = {},
): Promise<readonly StartedRedis[]> {
  const nodes: StartedRedis[] = [];
  try {
    while (nodes.length < size) nodes.push(await startRedis(config, options));
    return nodes;
  } catch (error) {
    await stopAll(nodes);
    throw error;
  }
}

/** A group of Redis servers that one URL addresses. */
export class RedisGroup {
  /** A URL with the addresses of all nodes. */
  readonly url: string;
  /** A URL with the TLS addresses of all nodes. */
  readonly secureUrl: string;
  readonly nodes: readonly StartedRedis[];

  constructor(scheme: string, nodes: readonly StartedRedis[]) {
    this.nodes = nodes;
    this.url = `${scheme}://${nodes.map(({ host, port }) => `${host}:${port}`).join(",")}`;
    this.secureUrl = `${scheme}://${nodes.map(({ host, peerPort }) => `${host}:${peerPort}`).join(",")}?tls=true`;
  }

  /** Opens links to all nodes. A cluster client needs their `natMap`. */
  link(): Promise<ServerLinks> {
    return ServerLinks.to(this.nodes);
  }

  async stop(): Promise<void> {
    await stopAll(this.nodes);
  }
}
