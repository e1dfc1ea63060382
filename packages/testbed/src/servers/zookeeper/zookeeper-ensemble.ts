import type { ServerOptions } from "../../engine/engine.js";
import { stopAll } from "../../engine/server.js";
import { freePort, loopback } from "../../network/free-port.js";
import type { LinkGroup } from "../../network/link-group.js";
import { ServerLinks } from "../../network/server-links.js";
import { until } from "../../processes/until.js";
import { PeerLinks } from "./peer-links.js";
import { backUp } from "./zookeeper-backup.js";
import { startZooKeeperServer } from "./zookeeper-server.js";
import type { ZooKeeperConfig } from "./zookeeper-server.js";
import { ZooKeeper } from "./zookeeper.js";
import type { StartedZooKeeper } from "./zookeeper.js";

const timeoutMs = 90_000;

/** Starts an ensemble whose servers reach each other only through links. Resolves once all of them serve clients. */
export async function startZooKeeperEnsemble(
  size: number = 3,
  config: ZooKeeperConfig = {},
  options: ServerOptions = {},
): Promise<ZooKeeperEnsemble> {
  const peerLinks = await PeerLinks.among(size);
  const starts = await Promise.allSettled(
    Array.from({ length: size }, async (_, n) => {
      const port = await freePort();
      const server = await startZooKeeperServer(port, { ...config, ...peerLinks.config(n) }, n + 1, options);
      return new ZooKeeper(`zookeeper://${loopback}:${port}`, server) as StartedZooKeeper;
    }),
  );
  const nodes = starts.filter((start) => start.status === "fulfilled").map((start) => start.value);
  const ensemble = new ZooKeeperEnsemble(nodes, peerLinks);
  try {
    for (const start of starts) if (start.status === "rejected") throw start.reason;
    await ensemble.settle();
    return ensemble;
  } catch (error) {
    await ensemble.stop();
    throw error;
  }
}

/** A ZooKeeper ensemble that a test can partition. */
export class ZooKeeperEnsemble {
  /** A URL with the addresses of all nodes. */
  readonly url: string;
  readonly nodes: readonly StartedZooKeeper[];
  readonly #peerLinks: PeerLinks;

  constructor(nodes: readonly StartedZooKeeper[], peerLinks: PeerLinks) {
    this.nodes = nodes;
    this.url = `zookeeper://${nodes.map(({ host, port }) => `${host}:${port}`).join(",")}`;
    this.#peerLinks = peerLinks;
  }

  /** Returns the links between two nodes. */
  between(node: StartedZooKeeper, peer: StartedZooKeeper): LinkGroup {
    return this.#peerLinks.at(this.nodes.indexOf(node), this.nodes.indexOf(peer));
  }

  /** Returns the links between a node and all its peers. Faults on them do not affect the node's clients. */
  around(node: StartedZooKeeper): LinkGroup {
    return this.#peerLinks.at(this.nodes.indexOf(node));
  }

  /**
   * Isolates the leader without its noticing. The other nodes elect a new leader, while the old one keeps acting as
   * leader for `syncLimit` ticks. Undo it with `around(leader).heal()`.
   */
  depose(leader: StartedZooKeeper): void {
    this.#peerLinks.isolateSilently(this.nodes.indexOf(leader));
  }

  /** Backs up the data of all nodes. Resolves with a function that restarts them from the backup. */
  backUp(): Promise<() => Promise<void>> {
    return backUp(this.nodes);
  }

  /** Opens a client link to each node, in the order of `nodes`. For a single node, call that node's `link()`. */
  link(): Promise<ServerLinks> {
    return ServerLinks.to(this.nodes);
  }

  /** Resolves with the leader once one is elected. If several nodes claim to lead, the newest epoch wins. */
  async leader(): Promise<StartedZooKeeper> {
    let leader: StartedZooKeeper | undefined;
    const isElected = async (): Promise<boolean> => {
      const epochs = await Promise.all(
        this.nodes.map(async (node) => ({ node, epoch: (await node.role()) === "leader" ? await epochOf(node) : 0n })),
      );
      const [newest] = epochs.toSorted((a, b) => Number(b.epoch - a.epoch));
      leader = newest && newest.epoch > 0n ? newest.node : undefined;
      return leader !== undefined;
    };
    await until(isElected, timeoutMs, () => `${this.url} did not elect a leader`);
    return leader as unknown as StartedZooKeeper;
  }

  /** Resolves with the current followers. */
  async followers(): Promise<readonly StartedZooKeeper[]> {
    const roles = await Promise.all(this.nodes.map((node) => node.role()));
    return this.nodes.filter((_, n) => roles[n] === "follower");
  }

  /** Resolves once one of `nodes` is the leader and all the others are synced followers. */
  async settle(nodes: readonly StartedZooKeeper[] = this.nodes): Promise<void> {
    const isSettled = async (): Promise<boolean> => {
      const roles = await Promise.all(nodes.map((node) => node.role()));
      const leader = nodes.find((_, n) => roles[n] === "leader");
      if (!leader || roles.filter((role) => role === "follower").length !== nodes.length - 1) return false;
      // A busy machine can delay the reply, or the leader can step down. As with the roles, the next poll asks again.
      const counters = await leader.counters().catch(() => undefined);
      return counters?.["synced_followers"] === nodes.length - 1;
    };
    await until(isSettled, timeoutMs, () => `${this.url} did not reach one leader with synced followers`);
  }

  /**
   * Restarts one node after the other, the leader last, and yields each when it has caught up. Without `keepData`, this
   * replaces every node with an empty one.
   */
  async *rollingRestart(options: { readonly keepData: boolean }): AsyncGenerator<StartedZooKeeper, void> {
    const leader = await this.leader();
    for (const node of [...this.nodes.filter((each) => each !== leader), leader]) {
      await node.server.kill();
      // An empty node must not vote before the others have a leader with all the data.
      await this.settle(this.nodes.filter((each) => each !== node));
      await node.server.restart(options);
      await this.settle();
      yield node;
    }
  }

  async stop(): Promise<void> {
    await stopAll(this.nodes);
    await this.#peerLinks.close();
  }
}

/** Returns a leader's epoch, which is the upper 32 bits of its zxid. */
async function epochOf(node: StartedZooKeeper): Promise<bigint> {
  const response = await node.say("srvr").catch(() => "");
  return BigInt(/^Zxid: (0x[\da-f]+)$/m.exec(response)?.[1] ?? 0) >> 32n;
}
