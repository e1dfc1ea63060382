import { LockBackendError } from "@dlock/core";
import { delay, monotonicNow } from "@dlock/core/adapter";
import type { DriverClient, ServerConnection } from "../driver/driver.js";
import { isSlotList, slotOwnersOf } from "./slot-list.js";
import { isErrorReply } from "../errors/error-reply.js";
import { notConnectedError } from "../errors/lock-error.js";

/** How long the nodes get to learn of a change from each other. */
const gossipTimeoutMs = 5_000;
const pollDelayMs = 100;

/**
 * Keeps the client's slot map current for operations that visit every primary. A single-key command is redirected when
 * the map is stale, but SCAN and INFO are not, so a new primary would never be visited. Outside a cluster there is
 * nothing to update.
 */
export class ClusterTopology {
  readonly #client: DriverClient;

  constructor(client: DriverClient) {
    this.#client = client;
  }

  /** Reads the slot map from any node. Never rejects. */
  async reload(): Promise<void> {
    // `connect` would reopen a closed client.
    if (this.#client.isCluster && this.#client.connected) await this.#client.connect().catch(() => {});
  }

  /** Reloads the slot map until all primaries confirm it. Resolves with false if they keep disagreeing. */
  async update(): Promise<boolean> {
    const deadline = monotonicNow() + gossipTimeoutMs;
    for (let reloads = 0; !(await this.#isConfirmed()); reloads++) {
      if (monotonicNow() >= deadline) return false;
      if (reloads > 0) await delay(pollDelayMs, { background: true });
      await this.reload();
    }
    return true;
  }

  /**
   * Yields each primary. Throws a retryable `LockBackendError` if slots moved meanwhile, because the caller may then
   * have missed a key.
   */
  async *everyPrimary(): AsyncGenerator<ServerConnection, void> {
    const client = this.#client;
    if (!client.isCluster) return yield* client.primaries();
    if (!(await this.update())) throw movingSlotsError();
    const { slotOwners } = client;
    const primaries = client.primaries();
    // A client that was closed during the update has no nodes, which must not look like a cluster without locks.
    if (primaries.length === 0) throw notConnectedError();
    yield* primaries;
    // Comparing slot maps does not reveal a migration in progress. The keys of a migrating slot are spread over two
    // nodes, and a new node appears in no slot map until it owns its first slot.
    const migrating = await Promise.all(client.primaries().map(isMigrating));
    if (migrating.includes(true) || !(await this.#isConfirmed()) || client.slotOwners !== slotOwners) {
      throw movingSlotsError();
    }
  }

  /**
   * Compares our slot map with that of every primary, because a single node may not know of a change yet. Unreachable
   * primaries are skipped here and fail when they are visited.
   */
  async #isConfirmed(): Promise<boolean> {
    const client = this.#client;
    if (!client.isCluster) return true;
    const { slotOwners } = client;
    const reported = await Promise.all(client.primaries().map(fetchSlotOwners));
    return (
      client.slotOwners === slotOwners && reported.every((owners) => owners === undefined || owners === slotOwners)
    );
  }
}

/** Returns the error for a listing that may be incomplete. */
export function movingSlotsError(cause?: unknown): LockBackendError {
  const message =
    "Cannot list all locks: the redis cluster is moving slots or failing over. Try again when it has finished. " +
    "If this persists, look for an open slot with redis-cli --cluster check.";
  return new LockBackendError(message, { cause, retryable: true, noEffect: true });
}

async function fetchSlotOwners(node: ServerConnection): Promise<string | undefined> {
  try {
    await node.connect();
    const ranges = await node.send("CLUSTER", "SLOTS");
    return isSlotList(ranges) ? slotOwnersOf(ranges) : undefined;
  } catch {
    return undefined;
  }
}

async function isMigrating(node: ServerConnection): Promise<boolean> {
  try {
    return /\[\d+->-/.test(String(await node.send("CLUSTER", "NODES")));
  } catch (error) {
    // The documented permissions do not include CLUSTER NODES, so the user may lack it.
    if (isErrorReply(error)) return false;
    throw error;
  }
}
