import type { ServerOptions } from "../../engine/engine.js";
import { recordServer } from "../../engine/run-record.js";
import { externalUrl } from "../../engine/selected-backends.js";
import type { Server } from "../../engine/server.js";
import { freePort, loopback } from "../../network/free-port.js";
import type { ReadingLink } from "../../network/link.js";
import { Proxy } from "../../network/proxy.js";
import { sendCommand } from "./four-letter-commands.js";
import type { FourLetterCommand } from "./four-letter-commands.js";
import { backUp } from "./zookeeper-backup.js";
import { ZooKeeperInspector } from "./zookeeper-inspector.js";
import { startZooKeeperServer } from "./zookeeper-server.js";
import type { ZooKeeperConfig } from "./zookeeper-server.js";

/** Returns the server at `DLOCK_TEST_ZOOKEEPER_URL` if that is set, and ignores `config`. Otherwise starts one. */
export async function openZooKeeper(config: ZooKeeperConfig = {}): Promise<ZooKeeper> {
  const external = externalUrl("zookeeper");
  if (external === undefined) return startZooKeeper(config);
  const zookeeper = new ZooKeeper(external);
  await zookeeper.tree.paths();
  recordServer("zookeeper", "external server from DLOCK_TEST_ZOOKEEPER_URL");
  return zookeeper;
}

/** Starts a standalone server. Its data survives `server.restart({ keepData: true })`. For `files` see `zookeeperTls`. */
export async function startZooKeeper(
  config: ZooKeeperConfig = {},
  options: Pick<ServerOptions, "files"> = {},
): Promise<StartedZooKeeper> {
  const port = await freePort();
  const server = await startZooKeeperServer(port, config, undefined, options);
  return new ZooKeeper(`zookeeper://${loopback}:${port}`, server) as StartedZooKeeper;
}

/** A ZooKeeper server that the testbed started, so `server` is always defined. */
export type StartedZooKeeper = ZooKeeper & { readonly server: Server };
/** A link to a ZooKeeper server. */
export type ZooKeeperLink = ReadingLink & { readonly url: string; close(): Promise<void> };
/** A server's role, which is `none` while it is not serving clients. */
export type Role = "standalone" | "leader" | "follower" | "none";

/** A ZooKeeper server for tests. */
export class ZooKeeper {
  readonly url: string;
  readonly host: string;
  readonly port: number;
  /** Controls the server process. It is `undefined` for an external server, which the testbed must not kill. */
  readonly server: Server | undefined;
  /** Reads and modifies znodes directly, bypassing all links. */
  readonly tree: ZooKeeperInspector;
  readonly #links: Proxy[] = [];

  constructor(url: string, server?: Server) {
    const { hostname, port } = new URL(url);
    this.url = url;
    this.host = hostname;
    this.port = Number(port || 2181);
    this.server = server;
    this.tree = new ZooKeeperInspector(this.host, this.port);
  }

  /** Opens a proxy in front of the server for injecting network faults. */
  async link(): Promise<ZooKeeperLink> {
    const proxy = await Proxy.start(this.port, this.host);
    this.#links.push(proxy);
    const url = new URL(this.url);
    [url.hostname, url.port] = [loopback, String(proxy.port)];
    return Object.assign(proxy, { url: url.href.replace(/\/$/, "") });
  }

  /** Sends a four-letter command and resolves with the response. */
  say(command: FourLetterCommand): Promise<string> {
    return sendCommand(command, this.port, this.host);
  }

  /** Resolves with the server's role, or with `none` if it is down or not serving clients. */
  async role(): Promise<Role> {
    const response = await this.say("srvr").catch(() => "");
    return (/^Mode: (\w+)$/m.exec(response)?.[1] ?? "none") as Role;
  }

  /** Resolves with the counters that `mntr` reports, without their `zk_` prefix. */
  async counters(): Promise<Readonly<Record<string, number>>> {
    const lines = (await this.say("mntr")).split("\n").map((line) => line.split("\t"));
    return Object.fromEntries(
      lines
        .map(([name = "", value]) => [name.replace(/^zk_/, ""), Number(value)] as const)
        .filter(([, value]) => Number.isFinite(value)),
    );
  }

  /**
   * Resolves with how much each counter changed during `work`, across all clients. Averages and percentiles are
   * omitted, because their differences are meaningless.
   */
  async count(work: () => Promise<unknown>): Promise<Readonly<Record<string, number>>> {
    const before = await this.counters();
    await work();
    const after = await this.counters();
    const differences = Object.entries(after).map(([name, value]) => [name, value - (before[name] ?? 0)] as const);
    return Object.fromEntries(
      differences.filter(([name, delta]) => delta !== 0 && !/^(avg|min|max|p\d+)_/.test(name) && name !== "uptime"),
    );
  }

  /** Resolves with the number of sessions that watch each path on this server. */
  async watches(): Promise<ReadonlyMap<string, number>> {
    const watches = new Map<string, number>();
    let path = "";
    for (const line of (await this.say("wchp")).split("\n")) {
      if (line.startsWith("/")) {
        path = line;
        watches.set(path, 0);
      } else if (line.startsWith("\t")) {
        watches.set(path, (watches.get(path) ?? 0) + 1);
      }
    }
    return watches;
  }

  /** Resolves with the ephemeral nodes of each session. In an ensemble only the leader knows all of them. */
  async ephemerals(): Promise<ReadonlyMap<string, readonly string[]>> {
    const response = await this.say("dump");
    const dumped = response.slice(response.indexOf("Sessions with Ephemerals"));
    const sessions = [...dumped.matchAll(/^(0x[\da-f]+):\n((?:\t\/.*\n?)*)/gm)];
    return new Map(sessions.map(([, id = "", paths = ""]) => [id, paths.trim().split(/\n\t?/)]));
  }

  /** Backs up the data. Resolves with a function that kills the server and restarts it from the backup. */
  async backUp(): Promise<() => Promise<void>> {
    if (this.server === undefined) throw new Error("Cannot back up an external server. Use startZooKeeper instead.");
    return backUp([{ port: this.port, server: this.server }]);
  }

  async stop(): Promise<void> {
    await Promise.all(this.#links.map((link) => link.close()));
    await this.server?.stop();
  }
}
