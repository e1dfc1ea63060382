import { LockBackendError } from "@dlock/core";
import { backoff, messageOf, monotonicNow } from "@dlock/core/adapter";
import type { ServerConnection } from "../driver/driver.js";
import { readInfo } from "../driver/server-info.js";
import type { ServerName } from "../driver/server-name.js";
import { announcedAddressError } from "../errors/lock-error.js";
import { measureClock } from "../driver/connection-setup.js";
import type { ServerClocks } from "../driver/server-clocks.js";

/** A node's backoff starts over after this long without a failure. */
const backoffResetMs = 5_000;

/** The backoff state of a node that could not be reached or that lost its connection. */
interface Outage {
  readonly failures: number;
  readonly retryAt: number;
  readonly reason: unknown;
}

/** The user of `ClusterNodes`. Its methods must not throw. */
interface NodesOwner {
  /** `info` is the node's INFO about the server and its memory. */
  connected(node: ServerConnection, info: string): void;
  failed(error: unknown): void;
  /** True if the server's command connection works, in which case failures of other connections to it are ignored. */
  isConnected(server: ServerName): boolean;
}

/**
 * Connects to cluster nodes as the client discovers them, and measures their clocks. It also acts as a circuit breaker
 * for each node. Without one, every waiting claim would make its own connection attempt to a node that is down.
 */
export class ClusterNodes {
  readonly #clocks: ServerClocks;
  readonly #owner: NodesOwner;
  /** Connection attempts in progress. A command sent to one of these nodes would be rejected. */
  readonly #connecting = new Map<ServerName, Promise<unknown>>();
  readonly #outages = new Map<ServerName, Outage>();

  constructor(clocks: ServerClocks, owner: NodesOwner) {
    this.#clocks = clocks;
    this.#owner = owner;
  }

  /** True if a command can be sent to the node immediately. */
  isReady(server: ServerName): boolean {
    return !this.#connecting.has(server) && this.#activeOutage(server) === undefined;
  }

  /** Resolves when the connection attempt in progress, if any, has finished. */
  async whenSettled(server: ServerName): Promise<void> {
    await this.#connecting.get(server);
  }

  /** Throws the node's last error while its backoff lasts. */
  throwIfDown(server: ServerName): void {
    const outage = this.#activeOutage(server);
    if (outage === undefined) return;
    const message = `redis cannot be reached at ${server}: ${messageOf(outage.reason)}`;
    throw new LockBackendError(message, { cause: outage.reason, retryable: true, noEffect: true });
  }

  /** Starts or lengthens the node's exponential backoff. */
  recordFailure(reason: unknown, server: ServerName): void {
    const now = monotonicNow();
    const { failures, retryAt } = this.#outages.get(server) ?? { failures: 0, retryAt: Number.NEGATIVE_INFINITY };
    // Errors during the backoff belong to the failure that started it.
    if (now < retryAt) return;
    const consecutiveFailures = now < retryAt + backoffResetMs ? failures + 1 : 1;
    this.#outages.set(server, { failures: consecutiveFailures, retryAt: now + backoff(consecutiveFailures), reason });
  }

  /** Connects to all primaries. Rejects only if none of them reported its time. */
  async connectAll(nodes: readonly ServerConnection[]): Promise<void> {
    const failures = await Promise.all(nodes.map((node) => this.connect(node)));
    // Check the clocks by announced address, which can differ from the addresses in the URL.
    if (nodes.some((node) => this.#clocks.of(node.address).known)) return;
    throw announcedAddressError(nodes[0]?.address ?? "", "the cluster announces", failures[0]);
  }

  /** Connects to a node and measures its clock. On failure, resolves with the error instead of rejecting. */
  connect(node: ServerConnection): Promise<unknown> {
    const connecting = this.#connect(node).finally(() => this.#connecting.delete(node.address));
    this.#connecting.set(node.address, connecting);
    return connecting;
  }

  #activeOutage(server: ServerName): Outage | undefined {
    const outage = this.#outages.get(server);
    return outage && monotonicNow() < outage.retryAt && !this.#owner.isConnected(server) ? outage : undefined;
  }

  async #connect(node: ServerConnection): Promise<unknown> {
    // The driver may have just created this client for a command, and would reject that command if we changed the
    // client's state first.
    await Promise.resolve();
    try {
      await node.connect();
      const [, ...sections] = await Promise.all([
        measureClock(node, this.#clocks.of(node.address)),
        readInfo(node, "server"),
        readInfo(node, "memory"),
      ]);
      this.#owner.connected(node, sections.join("\n"));
      return undefined;
    } catch (error) {
      this.#owner.failed(error);
      return error;
    }
  }
}
