import { stopAll } from "../../engine/server.js";
import { ServerLinks } from "../../network/server-links.js";
import { until } from "../../processes/until.js";
import { startNodes } from "./redis-group.js";
import { startRedisAs } from "./redis.js";
import type { StartedRedis } from "./redis.js";

const name = "dlock";
const timeoutMs = 90_000;

/** Starts a primary, its replicas and three sentinels with their default timings, for planned failovers. */
export async function startSentinelGroup({
  replicas = 1,
}: { readonly replicas?: number } = {}): Promise<SentinelGroup> {
  const group = new SentinelGroup(await startNodes(1 + replicas, {}));
  try {
    const { primary } = group;
    for (const node of group.nodes) if (node !== primary) await node.client.replicaof(primary.host, primary.port);
    await group.untilReplicated();
    while (group.sentinels.length < 3) await group.addSentinel();
    await group.untilSettled();
    return group;
  } catch (error) {
    await group.stop();
    throw error;
  }
}

/** Servers that several sentinels monitor. Unlike `RedisSentinel`, it fails over while every server stays alive. */
export class SentinelGroup {
  readonly name: string = name;
  readonly nodes: readonly StartedRedis[];
  readonly sentinels: StartedRedis[] = [];
  #primary: StartedRedis;

  constructor(nodes: readonly StartedRedis[]) {
    const [primary] = nodes;
    if (primary === undefined) throw new Error("A group needs at least one server.");
    this.nodes = nodes;
    this.#primary = primary;
  }

  /** A `redis+sentinel://` URL with the addresses of all sentinels. */
  get url(): string {
    return `redis+sentinel://${this.sentinels.map(({ host, port }) => `${host}:${port}`).join(",")}/${name}`;
  }

  get primary(): StartedRedis {
    return this.#primary;
  }

  /** Starts another sentinel. The others discover it within two seconds. */
  async addSentinel(): Promise<StartedRedis> {
    const sentinel = await startRedisAs("sentinel", {});
    this.sentinels.push(sentinel);
    await sentinel.client.call("SENTINEL", "MONITOR", name, this.#primary.host, this.#primary.port, 2);
    return sentinel;
  }

  /**
   * Sends SENTINEL FAILOVER to one sentinel, and resolves once all of them name the new primary. The old one then still
   * accepts writes, until the sentinels demote it ten seconds later or you call `demoteFormerPrimary`.
   */
  async failOver(through: StartedRedis | undefined = this.sentinels[0]): Promise<void> {
    // A sentinel refuses until it has fresh information about a replica.
    const isAccepted = async (): Promise<boolean> =>
      (await through?.client.call("SENTINEL", "FAILOVER", name).catch(() => undefined)) === "OK";
    await until(isAccepted, timeoutMs, () => "the sentinel did not accept SENTINEL FAILOVER");
    await this.untilSwitched();
  }

  /** Resolves when all sentinels name another server than `primary`, and updates that property. */
  async untilSwitched(): Promise<void> {
    const former = this.#primary;
    const isSwitched = async (): Promise<boolean> => {
      const ports = new Set(await Promise.all(this.sentinels.map(async (each) => (await stateOf(each))["port"])));
      this.#primary = this.nodes.find(({ port }) => ports.size === 1 && ports.has(String(port))) ?? former;
      return this.#primary !== former;
    };
    await until(isSwitched, timeoutMs, () => "the sentinels did not switch to another primary");
  }

  /** Does at once what the sentinels would do after ten seconds, and resolves when another failover is possible. */
  async demoteFormerPrimary(): Promise<void> {
    const primary = this.#primary;
    for (const node of this.nodes) if (node !== primary) await node.client.replicaof(primary.host, primary.port);
    await this.untilReplicated();
    // A sentinel that still takes a replica for a stray primary would undo its promotion in the next failover.
    const isUpToDate = async (sentinel: StartedRedis): Promise<boolean> => {
      const replicas = (await sentinel.client.call("SENTINEL", "REPLICAS", name)) as readonly (readonly string[])[];
      return replicas.map(toRecord).every((replica) => replica["role-reported"] === "slave");
    };
    const areUpToDate = async (): Promise<boolean> =>
      (await Promise.all(this.sentinels.map(isUpToDate))).every(Boolean);
    await until(areUpToDate, timeoutMs, () => "the sentinels did not notice the demotion");
  }

  /** Resolves when all other servers replicate from the primary. */
  async untilReplicated(): Promise<void> {
    const isLinked = async (node: StartedRedis): Promise<boolean> => {
      const { master_link_status: status, master_port: port } = await node.info("replication");
      return node === this.#primary || (status === "up" && port === String(this.#primary.port));
    };
    const areLinked = async (): Promise<boolean> => (await Promise.all(this.nodes.map(isLinked))).every(Boolean);
    await until(areLinked, timeoutMs, () => `not all servers replicate from ${this.#primary.url}`);
  }

  /** Resolves when every sentinel knows all replicas and all other sentinels. */
  async untilSettled(): Promise<void> {
    const knowsAll = (state: Readonly<Record<string, string>>): boolean =>
      Number(state["num-slaves"]) === this.nodes.length - 1 &&
      Number(state["num-other-sentinels"]) === this.sentinels.length - 1;
    const isSettled = async (): Promise<boolean> => (await Promise.all(this.sentinels.map(stateOf))).every(knowsAll);
    await until(isSettled, timeoutMs, () => "the sentinels did not discover all servers");
  }

  /** Opens links to all servers and sentinels. Pass their `natMap` to the client. */
  link(): Promise<ServerLinks> {
    return ServerLinks.to([...this.nodes, ...this.sentinels]);
  }

  async stop(): Promise<void> {
    await stopAll([...this.sentinels, ...this.nodes]);
  }
}

async function stateOf(sentinel: StartedRedis): Promise<Readonly<Record<string, string>>> {
  return toRecord((await sentinel.client.call("SENTINEL", "MASTER", name)) as readonly string[]);
}

function toRecord(reply: readonly string[]): Readonly<Record<string, string>> {
  return Object.fromEntries(
    reply.flatMap((field, index) => (index % 2 === 0 ? [[field, reply[index + 1] ?? ""]] : [])),
  );
}
