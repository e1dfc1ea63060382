import { LockBackendError } from "@dlock/core";
import { backoff, messageOf, monotonicNow } from "@dlock/core/adapter";
import type { ServerConnection } from "../driver/driver.js";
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

/**
 * Connects to cluster nodes as the client discovers them, and measures their clocks. It also acts as a circuit breaker
 * for each node. Without one, every waiting claim would make its own connection attempt to a node that is down.
 */
export class ClusterNodes {
  readonly #clocks: ServerClocks;
  readonly #onFailure: (error: unknown) => void;
  readonly #isConnected: (server: ServerName) => boolean;
  /** Connection attempts in progress. A command sent to one of these nodes would be rejected. */
  readonly #connecting = new Map<ServerName, Promise<unknown>>();
  readonly #outages = new Map<ServerName, Outage>();

  /**
   * `onFailure` receives every node error and must not throw. `isConnected` tells whether the server's command
   * connection works, in which case failures of other connections to that server are ignored.
   */
  constructor(clocks: ServerClocks, onFailure: (error: unknown) => void, isConnected: (server: ServerName) => boolean) {
    this.#clocks = clocks;
    this.#onFailure = onFailure;
    this.#isConnected = isConnected;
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
    return outage && monotonicNow() < outage.retryAt && !this.#isConnected(server) ? outage : undefined;
  }

  async #connect(node: ServerConnection): Promise<unknown> {
    // The driver may have just created this client for a command, and would reject that command if we changed the
    // client's state first.
    await Promise.resolve();
    try {
      await node.connect();
      await measureClock(node, this.#clocks.of(node.address));
      return undefined;
    } catch (error) {
      this.#onFailure(error);
      return error;
    }
  }
}
