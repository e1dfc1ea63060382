import { ResourceLockedError } from "./errors.js";
import type { Client, ClientExecutionResult, ExecutionStats } from "./stats.js";

/** One attempt. The request goes to all servers in parallel, and the majority decides. */
export class Ballot {
  /** Resolves when all servers have voted. */
  readonly stats: Promise<ExecutionStats>;
  /** Resolves with true as soon as a majority agrees, or with false as soon as that becomes impossible. */
  readonly passed: Promise<boolean>;
  /** Resolves as soon as `isLocked` becomes true, which may be after `passed` has resolved, or never. */
  readonly locked: Promise<void>;
  readonly #stats: ExecutionStats;
  readonly #votes: readonly Promise<ClientExecutionResult>[];

  constructor(clients: readonly Client[], send: (client: Client) => Promise<ClientExecutionResult>) {
    const membershipSize = clients.length;
    const quorumSize = Math.floor(membershipSize / 2) + 1;
    const stats = { membershipSize, quorumSize, votesFor: new Set<Client>(), votesAgainst: new Map<Client, Error>() };
    this.#stats = stats;
    this.#votes = clients.map(send);
    this.passed = new Promise((resolve) => {
      for (const pending of this.#votes) {
        void pending.then((result) => {
          if (result.vote === "for") stats.votesFor.add(result.client);
          else stats.votesAgainst.set(result.client, result.error);
          if (stats.votesFor.size >= quorumSize) resolve(true);
          if (stats.votesAgainst.size > membershipSize - quorumSize) resolve(false);
        });
      }
    });
    this.locked = new Promise((resolve) => {
      for (const pending of this.#votes) {
        void pending.then(() => {
          if (this.isLocked) resolve();
        });
      }
    });
    this.stats = Promise.all(this.#votes).then(() => stats);
  }

  /** True if so many servers report that the lock is not ours that a majority is impossible. */
  get isLocked(): boolean {
    const { membershipSize, quorumSize, votesAgainst } = this.#stats;
    const locked = [...votesAgainst.values()].filter((error) => error instanceof ResourceLockedError);
    return locked.length > membershipSize - quorumSize;
  }

  /**
   * Calls `undo` for each server that ran the script or may have run it. A connection error does not prove that it did
   * not.
   */
  rollBack(undo: (client: Client) => unknown): void {
    for (const pending of this.#votes) {
      void pending.then((result) => {
        if (result.vote === "for" || !(result.error instanceof ResourceLockedError)) undo(result.client);
      });
    }
  }
}
