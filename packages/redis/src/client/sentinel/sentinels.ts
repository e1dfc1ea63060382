import { LockConfigError } from "@dlock/core";
import { type Address, delay, messageOf, monotonicNow } from "@dlock/core/adapter";
import { SentinelMembers } from "./sentinel-members.js";
import type { SentinelReport } from "./sentinel-report.js";
import { type ConnectToSentinel, Sentinel, type SentinelListener } from "./sentinel.js";
import { nameOf } from "../driver/server-name.js";

/** A promotion takes about 1.2 s. One that fails is aborted only after `failover-timeout`, three minutes by default. */
const maxPauseMs = 5_000;
const pausePollMs = 20;
const upkeepIntervalMs = 500;

/** A connection to the primary that `findPrimary` has chosen. */
export interface PrimaryUser {
  /** The connection must close now, because a write on it may not reach the next primary. Must not throw. */
  demoted(): void;
}

/**
 * Finds the primary through its sentinels, and follows their failovers. In a planned failover the old primary accepts
 * writes for ten more seconds, and the new one is announced a second after its promotion. We therefore leave the
 * primary as soon as a failover starts, and connect again when it has ended.
 */
export class Sentinels {
  readonly #members: SentinelMembers;
  /** The report on which each connection relies. */
  readonly #users = new Map<PrimaryUser, SentinelReport>();
  /** Counts the starts and ends of failovers. Each one outdates the reports that were requested before it. */
  #eventCount = 0;
  /** A report that closed a connection. The next choice includes it, in case its sentinel is too slow again. */
  #lateReport: SentinelReport | undefined;
  #rotation = 0;
  #havePeersChanged = false;
  #isWatching = false;
  #isClosed = false;

  /** `warn` is called whenever a sentinel refuses to tell us about failovers. */
  constructor(
    name: string,
    configured: readonly Address[],
    connectTo: (sentinel: Address) => ConnectToSentinel,
    warn: (message: string) => void,
  ) {
    const listener: SentinelListener = {
      failoverStarted: () => {
        this.#eventCount += 1;
        this.#disconnect(() => true);
      },
      failoverEnded: (primary) => {
        this.#eventCount += 1;
        if (primary !== undefined) this.#disconnect((used) => nameOf(used.primary) !== nameOf(primary));
      },
      peersChanged: () => {
        this.#havePeersChanged = true;
      },
      refused: (error, request) => {
        // At the first connect, `findPrimary` rejects instead.
        if (this.#isWatching || request === "state") warn(unwatchedMessage(error));
      },
    };
    const create = (address: Address) => new Sentinel(name, connectTo(address), listener);
    this.#members = new SentinelMembers(configured, create, (report) => this.#checkUsers(report));
  }

  /**
   * Resolves with the primary's address, after any running failover. `user` is told when that address becomes unsafe,
   * until it is passed to `forget`. Rejects if no sentinel names a primary, or at first if one refuses SUBSCRIBE.
   */
  async findPrimary(user: PrimaryUser): Promise<Address> {
    for (;;) {
      while (this.isPaused) await delay(pausePollMs, { background: true });
      const eventCount = this.#eventCount;
      const reports = await this.#members.askAll();
      if (!this.#isWatching) {
        // A later connect only warns, because holders must be able to renew and release their locks.
        this.#checkSubscriptions();
        void this.#keepWatching();
      }
      if (eventCount !== this.#eventCount) continue;
      const report = this.#choose(reports);
      this.#users.set(user, report);
      return report.primary;
    }
  }

  forget(user: PrimaryUser): void {
    this.#users.delete(user);
  }

  /** Call this when the chosen server was unusable. If the epochs do not decide, the next choice is another server. */
  rotate(): void {
    this.#rotation += 1;
  }

  close(): void {
    this.#isClosed = true;
    this.#members.close();
  }

  /** True while `findPrimary` waits for a failover. */
  get isPaused(): boolean {
    const isPromoting = ({ failoverSince }: Sentinel) =>
      failoverSince !== undefined && monotonicNow() < failoverSince + maxPauseMs;
    return !this.#isClosed && this.#members.all.some(isPromoting);
  }

  /** Only the sentinel that runs a failover announces it in time, and that can be any of them. */
  #checkSubscriptions(): void {
    // Sentinels never forget a dead peer, and its address may now belong to a server with another password.
    const alive = this.#members.all.filter(({ peer }) => !peer?.isDown);
    const [refusal] = alive.flatMap(({ subscribeRefusal }) => subscribeRefusal ?? []);
    if (refusal === undefined) return;
    const message = `The sentinel ${refusal.address} refuses SUBSCRIBE. ${unwatchedMessage(refusal.error)}`;
    throw new LockConfigError({ field: "sentinelUsername", accepted: "a user who may subscribe", message });
  }

  #choose(fresh: readonly SentinelReport[]): SentinelReport {
    const reports = this.#lateReport === undefined ? fresh : [...fresh, this.#lateReport];
    const epoch = Math.max(...reports.map((report) => report.epoch));
    const newest = reports.filter((report) => report.epoch === epoch);
    const candidates = [...new Map(newest.map((report) => [nameOf(report.primary), report])).values()];
    this.#lateReport = undefined;
    // `askAll` resolves with at least one report.
    return candidates[this.#rotation % candidates.length] as SentinelReport;
  }

  #checkUsers(report: SentinelReport): void {
    const isOutdated = (used: SentinelReport) =>
      used.epoch < report.epoch && nameOf(used.primary) !== nameOf(report.primary);
    if (![...this.#users.values()].some(isOutdated)) return;
    this.#lateReport = report;
    this.#disconnect(isOutdated);
  }

  #disconnect(isUnsafe: (used: SentinelReport) => boolean): void {
    for (const [user, used] of this.#users) {
      if (!isUnsafe(used)) continue;
      this.#users.delete(user);
      user.demoted();
    }
  }

  /** Keeps a subscription on every sentinel, while sentinels restart, move, join and leave. */
  async #keepWatching(): Promise<void> {
    const members = this.#members;
    this.#isWatching = true;
    while (!this.#isClosed) {
      for (const sentinel of members.all) sentinel.pingIfDue();
      const retried = members.all.filter(({ needsRetry }) => needsRetry).map((sentinel) => members.ask(sentinel));
      // A sentinel that is back may name peers that we do not know. One that fails is retried later.
      Promise.any(retried).then(
        () => {
          this.#havePeersChanged = true;
        },
        () => {},
      );
      await delay(upkeepIntervalMs, { background: true });
      if (!this.#havePeersChanged) continue;
      this.#havePeersChanged = false;
      // If no sentinel replies, each is retried above.
      await members.askAll().catch(() => {});
    }
  }
}

function unwatchedMessage(error: Error): string {
  return (
    "dlock cannot follow the failovers of the sentinels, so a planned failover can give a lock two holders. " +
    "On each sentinel, run: ACL SETUSER … allchannels +subscribe +sentinel|master. " +
    `A sentinel replied: ${messageOf(error)}`
  );
}
