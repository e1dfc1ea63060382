import type { Redis as Client } from "ioredis";
import type { ServerOptions } from "../../engine/engine.js";
import { recordServer } from "../../engine/run-record.js";
import { externalUrl } from "../../engine/selected-backends.js";
import type { Server } from "../../engine/server.js";
import { freePort, loopback } from "../../network/free-port.js";
import type { ReadingLink } from "../../network/link.js";
import { Proxy } from "../../network/proxy.js";
import { startRedisServer } from "./redis-server.js";
import type { RedisConfig } from "./redis-server.js";

/** Imports the driver lazily, because tests of other backends do not need it. */
const loadAdmin = () => import("./redis-admin.js");

/** Returns the server at `DLOCK_TEST_REDIS_URL` if that is set. Otherwise starts one. */
export async function openRedis(): Promise<Redis> {
  const external = externalUrl("redis");
  if (external === undefined) return startRedis();
  const { adminClient } = await loadAdmin();
  const redis = new Redis(external, adminClient(external));
  await redis.client.ping();
  recordServer("redis", "external server from DLOCK_TEST_REDIS_URL");
  return redis;
}

/** Starts a server. Its data survives `server.restart({ keepData: true })`. */
export async function startRedis(config: RedisConfig = {}, options: ServerOptions = {}): Promise<StartedRedis> {
  return startRedisAs("data", config, options);
}

/**
 * Starts a data server or a sentinel. If `config` has a certificate (see `redisTls`), it also accepts TLS on a second
 * port.
 */
export async function startRedisAs(
  role: "data" | "sentinel",
  config: RedisConfig,
  options: ServerOptions = {},
): Promise<StartedRedis> {
  const port = await freePort();
  const tlsPort = "tls-cert-file" in config ? await freePort() : undefined;
  const directives = tlsPort === undefined ? config : { ...config, "tls-port": String(tlsPort) };
  const server = await startRedisServer(port, directives, role, options);
  const url = `redis://${loopback}:${port}`;
  const { adminClient } = await loadAdmin();
  return new Redis(url, adminClient(url), server, tlsPort) as StartedRedis;
}

/** A Redis server that the testbed started, so `server` is always defined. */
export type StartedRedis = Redis & { readonly server: Server };
/** A link to a Redis server. */
export type RedisLink = ReadingLink & {
  readonly url: string;
  /** The number of connected clients. */
  readonly connections: number;
  moveTo(port: number): void;
  close(): Promise<void>;
};

/** A Redis server for tests. */
export class Redis {
  readonly url: string;
  readonly host: string;
  readonly port: number;
  /** The port that other Redis servers connect to, which is the TLS port if the server has one. */
  readonly peerPort: number;
  /** The TLS URL, or `url` if the server has no TLS port. */
  readonly secureUrl: string;
  /** Controls the server process. It is `undefined` for an external server, which the testbed must not kill. */
  readonly server: Server | undefined;
  /** The testbed's own connection, which bypasses all links. */
  readonly client: Client;
  readonly #links: Proxy[] = [];

  constructor(url: string, client: Client, server?: Server, tlsPort?: number) {
    const { hostname, port } = new URL(url);
    this.url = url;
    this.host = hostname;
    this.port = Number(port || 6379);
    this.peerPort = tlsPort ?? this.port;
    this.secureUrl = tlsPort === undefined ? url : `rediss://${hostname}:${tlsPort}`;
    this.server = server;
    this.client = client;
  }

  /** Opens a proxy in front of the server for injecting network faults. */
  async link(): Promise<RedisLink> {
    const proxy = await Proxy.start(this.peerPort, this.host);
    this.#links.push(proxy);
    const url = new URL(this.secureUrl);
    [url.hostname, url.port] = [loopback, String(proxy.port)];
    return Object.assign(proxy, { url: url.href.replace(/\/$/, "") });
  }

  /** Resolves with the fields of `INFO`. */
  async info(section = "default"): Promise<Readonly<Record<string, string>>> {
    const lines = (await this.client.info(section)).split("\r\n");
    return Object.fromEntries(
      lines
        .filter((line) => /^[^#].*:/.test(line))
        .map((line) => [line.slice(0, line.indexOf(":")), line.slice(line.indexOf(":") + 1)]),
    );
  }

  /** Counts the commands that the server runs during `work`, from all clients and including those inside scripts. */
  async countCommands(work: () => Promise<unknown>): Promise<Readonly<Record<string, number>>> {
    const before = await this.#commands();
    await work();
    const after = await this.#commands();
    // The second `INFO` counts the first one, which is not part of `work`.
    after["info"] = (after["info"] ?? 0) - 1;
    const counts = Object.entries(after).map(([name, calls]) => [name, calls - (before[name] ?? 0)] as const);
    return Object.fromEntries(counts.filter(([, calls]) => calls > 0));
  }

  async stop(): Promise<void> {
    this.client.disconnect();
    await Promise.all(this.#links.map((link) => link.close()));
    await this.server?.stop();
  }

  async #commands(): Promise<Record<string, number>> {
    const stats = Object.entries(await this.info("commandstats"));
    return Object.fromEntries(
      stats.map(([name, value]) => [name.replace("cmdstat_", ""), Number(/calls=(\d+)/.exec(value)?.[1])]),
    );
  }
}
