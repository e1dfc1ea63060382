import { delay, monotonicNow, settledWithin } from "@dlock/core/adapter";
import { markedVersion } from "../../client/protocol/operation.js";
import { failedWith } from "../../client/protocol/zookeeper-error.js";
import type { Session } from "../../client/session.js";

/** A key that is locked again within this time keeps its container, which saves the claim a round trip. */
const idleMs = 1_000;
const maxBackoffMs = 60_000;
/**
 * The backoff limit for a container that no claim has left yet. It is long because such a container is almost certainly
 * in use, and a process may hold 100,000 locks for hours.
 */
const maxHeldBackoffMs = 3_600_000;
const sweepIntervalMs = 250;
const closeTimeoutMs = 500;
const minBatchSize = 100;
/** Batches grow with the backlog, so that the sweeper keeps up with any number of callers. */
const maxBatches = 10;
/** Keeps a batched delete small: one container that is in use fails the whole transaction, and a path can have 3 KB. */
const maxDeletesPerRequest = 32;

interface Container {
  readonly path: string;
  readonly czxid: bigint;
  readonly version: number;
  wasVacated: boolean;
  backoffMs: number;
  dueAt: number;
  /**
   * The deletion that is in progress or has succeeded. Every request that exceeds a quota starts a sweep, so sweeps can
   * overlap. They share this deletion.
   */
  attempt?: Promise<void> | undefined;
}

/**
 * Deletes empty lock nodes in the background. The servers remove only 10,000 containers a minute, and before 3.10 they
 * never remove a container that has not had a child.
 *
 * A client cannot distinguish a container from a persistent node, which kazoo or the application may rely on. The
 * sweeper therefore deletes only containers that this provider created, and keeps tracking them while other processes
 * use them.
 */
export class ContainerSweeper {
  readonly #liveSession: () => Session | undefined;
  readonly #containers = new Map<string, Container>();
  #isRunning = false;

  /** `liveSession` must not open a session. */
  constructor(liveSession: () => Session | undefined) {
    this.#liveSession = liveSession;
  }

  /** Starts to track a container that this provider has just created. */
  add(path: string, czxid: bigint, version = 0): void {
    const dueAt = monotonicNow() + maxBackoffMs;
    this.#containers.set(path, { path, czxid, version, wasVacated: false, backoffMs: maxBackoffMs, dueAt });
    this.#start();
  }

  isTracking(path: string): boolean {
    return this.#containers.has(path);
  }

  /** Records that a claim has left the lock node, which may be empty now. */
  vacated(path: string): void {
    const container = this.#containers.get(path);
    if (container === undefined) return;
    container.wasVacated = true;
    container.backoffMs = idleMs;
    container.dueAt = monotonicNow() + idleMs;
    this.#start();
  }

  /** Stops tracking the container, and leaves its removal to the servers. */
  forget(path: string): void {
    this.#containers.delete(path);
  }

  /**
   * Sweeps the recently vacated containers without waiting until they are idle. Resolves with their paths. Never
   * rejects.
   */
  async sweepVacated(): Promise<readonly string[]> {
    const vacated = this.#select(({ backoffMs }) => backoffMs === idleMs);
    await this.#sweep(vacated);
    return vacated.map(({ path }) => path);
  }

  /** Runs a final sweep with a short timeout, and leaves the remaining containers to the servers. Never rejects. */
  async close(): Promise<void> {
    if (this.#containers.size === 0) return;
    await settledWithin(closeTimeoutMs, [this.sweepVacated()]);
    this.#containers.clear();
  }

  #start(): void {
    if (!this.#isRunning) void this.#run();
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    while (this.#containers.size > 0 && this.#liveSession() !== undefined) {
      await delay(sweepIntervalMs, { background: true });
      const now = monotonicNow();
      await this.#sweep(this.#select(({ dueAt }) => dueAt <= now));
    }
    this.#isRunning = false;
  }

  #select(matches: (container: Container) => boolean): readonly Container[] {
    return Array.from(this.#containers.values()).filter(matches);
  }

  /** Works in batches, because lock requests queue behind the sweeper's requests on the same connection. */
  async #sweep(containers: readonly Container[]): Promise<void> {
    const batchSize = Math.max(minBatchSize, Math.ceil(containers.length / maxBatches));
    for (let from = 0; from < containers.length; from += batchSize) {
      const session = this.#liveSession();
      if (!session?.isReady) return;
      const batch = containers.slice(from, from + batchSize);
      this.#sweepTogether(session, batch.filter(needsNoRead));
      for (const container of batch) container.attempt ??= this.#sweepOne(session, container);
      await Promise.all(batch.flatMap(({ attempt }) => attempt ?? []));
    }
  }

  #sweepTogether(session: Session, containers: readonly Container[]): void {
    for (let from = 0; from < containers.length; from += maxDeletesPerRequest) {
      const group = containers.slice(from, from + maxDeletesPerRequest);
      const paths = group.map(({ path }) => path);
      // After any failure, each container is tried alone.
      const sharedDelete = session.deleteAll(paths, markedVersion).catch(() => false);
      for (const container of group) container.attempt = this.#sweepOne(session, container, sharedDelete);
    }
  }

  async #sweepOne(session: Session, container: Container, sharedDelete?: Promise<boolean>): Promise<void> {
    const { dueAt } = container;
    const isDone = (await sharedDelete) || (await deleteIfEmpty(session, container));
    if (isDone) {
      // Meanwhile, a claim may have created a new container at the same path.
      if (this.#containers.get(container.path) === container) this.#containers.delete(container.path);
      return;
    }
    container.attempt = undefined;
    if (container.dueAt !== dueAt) return;
    container.backoffMs = Math.min(2 * container.backoffMs, container.wasVacated ? maxBackoffMs : maxHeldBackoffMs);
    container.dueAt = monotonicNow() + container.backoffMs;
  }
}

/** True if the container's version identifies it, and it has just been vacated, so that it is probably empty. */
function needsNoRead({ version, backoffMs, attempt }: Container): boolean {
  return version === markedVersion && backoffMs === idleMs && attempt === undefined;
}

/** Resolves with false if the container needs another attempt later. Never rejects. */
async function deleteIfEmpty(session: Session, { path, czxid, version }: Container): Promise<boolean> {
  try {
    const stat = await session.exists(path);
    // The servers have already removed the container. A new node at the same path may be persistent, so leave it.
    if (stat?.czxid !== czxid) return true;
    if (stat.numChildren > 0) return false;
    // The server refuses this if a claim has arrived since the read.
    await session.delete(path, version);
    return true;
  } catch (error) {
    return failedWith(error, "NO_NODE", "NO_AUTH", "BAD_VERSION");
  }
}
