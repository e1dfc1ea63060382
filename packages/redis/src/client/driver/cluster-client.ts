import type { Connection } from "./connection.js";
import type { DriverClient, DriverWatch, ServerConnection } from "./driver.js";
import { addressOf, type ServerName } from "./server-name.js";
import { addressOfNode, isSlotList, slotOwnersOf, type SlotRange } from "./slot-list.js";
import { isErrorReply } from "../errors/error-reply.js";
import { notConnectedError } from "../errors/lock-error.js";
import { hashSlotCount } from "../keys/hash-slot.js";
import type { ScriptCall } from "./script.js";
import { silenceTimeout } from "../sockets/silence-timer.js";

/** Nodes that one command is sent to, at most. Each but the last one only said where the slot is. */
const mostRedirects = 5;

const noSlots =
  "the node is part of a cluster that has no slots yet; form the cluster (redis-cli --cluster create), or name a node that has joined one";

/** Returns a new connection to a node. `announced`: the name is one that the cluster tells, not one that the application gave. */
export type ConnectionTo = (server: ServerName, announced: boolean) => Connection;

/**
 * A cluster, by one connection to each primary. The clients of the drivers for a cluster are not used: this one knows which command may be sent
 * again.
 */
export class ClusterClient implements DriverClient {
  readonly isCluster = true;
  readonly #connectionTo: ConnectionTo;
  readonly #startNodes: () => Promise<readonly ServerName[]>;
  readonly #watch: DriverWatch;
  /** The primaries, and for a while nodes that only a redirect has named. */
  readonly #nodes = new Map<ServerName, Connection>();
  /** Nodes whose connection is made again when it ends. */
  readonly #kept = new Set<Connection>();
  /** Empty before the client connects, and after it was closed. */
  #slots: readonly ServerName[] = [];
  #slotOwners = "";
  #refreshing = false;
  #ends = 0;

  /** `startNodes` are asked first, and again when no other node answers. */
  constructor(startNodes: () => Promise<readonly ServerName[]>, connectionTo: ConnectionTo, watch: DriverWatch) {
    this.#startNodes = startNodes;
    this.#connectionTo = connectionTo;
    this.#watch = watch;
  }

  get connected(): boolean {
    for (const node of this.#nodes.values()) if (node.connected) return true;
    return false;
  }

  get slotOwners(): string {
    return this.#slotOwners;
  }

  /** Asks one node after the other for the slots. Rejects with the reason of the last one if none answers. */
  async connect(): Promise<void> {
    // At random among those that are connected: one that was cut off from the others would always say what it knew then.
    const ranks = [...this.#nodes.values()].map((node) => ({ node, rank: Number(!node.connected) + Math.random() }));
    const known = ranks.toSorted((one, other) => one.rank - other.rank).map(({ node }) => node);
    const ends = this.#ends;
    const asked = new Set<ServerName>();
    let reason: unknown;
    for (const namesOf of [async () => known.map(({ address }) => address), this.#startNodes]) {
      for (const server of await namesOf()) {
        if (asked.has(server)) continue;
        asked.add(server);
        try {
          await this.#learnFrom(server, ends);
          return;
        } catch (error) {
          if (this.#ends !== ends) throw error;
          reason = error;
        }
      }
    }
    throw reason;
  }

  async disconnect(): Promise<void> {
    this.close();
  }

  close(): void {
    const nodes = [...this.#nodes.values()];
    this.#ends++;
    this.#nodes.clear();
    this.#slots = [];
    for (const node of nodes) node.end();
  }

  async run(call: ScriptCall, inFull: boolean): Promise<unknown> {
    let server = this.serverOf(call.slot);
    for (let [redirects, asking] = [0, false]; ; redirects++) {
      const known = this.#nodes.get(server);
      const node = known?.connected ? known : await this.#reach(server);
      try {
        // Lets a node answer about a slot that it is about to get. It counts for the next command only, which fails if this one does.
        if (asking) node.send("ASKING").catch(() => {});
        return await node.run(call, inFull);
      } catch (error) {
        const said = isErrorReply(error) ? error.message : "";
        if (said.startsWith("CLUSTERDOWN")) this.refresh();
        const [, kind, target] = /^(MOVED|ASK) \d+ (\S+)$/.exec(said) ?? [];
        if (target === undefined || redirects === mostRedirects) throw error;
        server = /^:\d+$/.test(target) ? `${node.address.replace(/:\d+$/, "")}${target}` : target;
        asking = kind === "ASK";
        if (!asking) this.refresh();
      }
    }
  }

  serverOf(slot: number): ServerName {
    return this.#slots[slot] ?? "";
  }

  primaries(): readonly ServerConnection[] {
    return [...this.#nodes.values()];
  }

  refresh(): void {
    if (this.#refreshing || this.#slots.length === 0) return;
    this.#refreshing = true;
    // `watch` was told of each failure.
    void this.connect()
      .catch(() => {})
      .finally(() => (this.#refreshing = false));
  }

  async #learnFrom(server: ServerName, ends: number): Promise<void> {
    const node = this.#nodes.get(server) ?? this.#connectionTo(server, false);
    try {
      await node.connect();
      const ranges = await node.send("CLUSTER", "SLOTS");
      if (!isSlotList(ranges)) throw new Error("CLUSTER SLOTS was answered by what is no list of slots");
      // So answers a node that was taken out of the cluster.
      if (!ranges.some(([, , primary]) => primary)) throw new Error(noSlots);
      if (this.#ends !== ends) throw new Error("the connection was closed");
      this.#learn(ranges, server);
    } catch (error) {
      this.#watch.nodeFailed(error, server);
      throw error;
    } finally {
      if (this.#nodes.get(server) !== node) node.end();
    }
  }

  /** `server`: the node that answered. */
  #learn(ranges: readonly SlotRange[], server: ServerName): void {
    const own = addressOf(server);
    const slots = Array.from<ServerName>({ length: hashSlotCount }).fill("");
    for (const [first, last, primary] of ranges) {
      if (primary !== undefined) slots.fill(addressOfNode(primary, own).join(":"), first, last + 1);
    }
    const servers = new Set(slots.filter((server) => server !== ""));
    for (const [server, node] of this.#nodes) {
      if (servers.has(server)) continue;
      this.#nodes.delete(server);
      if (this.#slots.includes(server)) node.end();
      // Only a redirect has named it so far: what was sent there may be under way.
      else setTimeout(() => node.end(), silenceTimeout).unref();
    }
    this.#slots = slots;
    this.#slotOwners = slotOwnersOf(ranges);
    for (const server of servers) void this.#keep(this.#nodeOf(server));
    this.#watch.serversChanged();
  }

  /** Connects to a node, and again each time that the connection ends. Stops when an attempt fails: a command begins anew. */
  async #keep(node: Connection): Promise<void> {
    if (this.#kept.has(node)) return;
    this.#kept.add(node);
    const isPresent = () => this.#nodes.get(node.address) === node;
    while (isPresent()) {
      const ended = node.ended();
      this.#watch.nodeFound(node);
      try {
        await node.connect();
      } catch (error) {
        this.#watch.nodeFailed(error, node.address);
        break;
      }
      await ended;
      if (isPresent()) this.refresh();
    }
    this.#kept.delete(node);
  }

  /** Returns the connection to a node of the cluster, a new one if there is none. */
  #nodeOf(server: ServerName): Connection {
    const node = this.#nodes.get(server) ?? this.#connectionTo(server, true);
    this.#nodes.set(server, node);
    return node;
  }

  /**
   * Resolves with the connection to a node that was not connected, or that only a redirect has named so far. Makes one attempt, of 3 s at most:
   * nothing was sent yet. Rejects with `LockBackendError` if it fails.
   */
  async #reach(server: ServerName): Promise<Connection> {
    if (server === "" || this.#nodes.has(server)) this.refresh();
    if (server === "" || this.#slots.length === 0) throw notConnectedError();
    const node = this.#nodeOf(server);
    void this.#keep(node);
    // It ends as soon as the cluster has another primary in its place. `#keep` reports why it failed.
    await Promise.race([node.connect(), node.ended()]).catch(() => {});
    if (!node.connected) throw notConnectedError();
    return node;
  }
}
