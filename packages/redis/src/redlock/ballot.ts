import { ResourceLockedError } from "./errors.js";
import type { Client, ClientExecutionResult, ExecutionStats } from "./stats.js";

/** One try: all servers are asked at once, and a majority decides. */
export class Ballot {
  /** Resolves when all servers have voted. */
  readonly stats: Promise<ExecutionStats>;
  /** Resolves as soon as a majority is certain, or can no longer be reached. */
  readonly passed: Promise<boolean>;
  /** Resolves as soon as `isLocked` is true, which may be after `passed`, or never. */
  readonly locked: Promise<void>;
  readonly #stats: ExecutionStats;
  readonly #votes: readonly Promise<ClientExecutionResult>[];

  constructor(clients: readonly Client[], ask: (client: Client) => Promise<ClientExecutionResult>) {
    const membershipSize = clients.length;
    const quorumSize = Math.floor(membershipSize / 2) + 1;
    const stats = { membershipSize, quorumSize, votesFor: new Set<Client>(), votesAgainst: new Map<Client, Error>() };
    this.#stats = stats;
    this.#votes = clients.map(ask);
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

  /** True if so many servers have said that somebody else has a resource that no majority is left. */
  get isLocked(): boolean {
    const { membershipSize, quorumSize, votesAgainst } = this.#stats;
    const locked = [...votesAgainst.values()].filter((error) => error instanceof ResourceLockedError);
    return locked.length > membershipSize - quorumSize;
  }

  /** Calls `undo` for each server that has done what was asked, or may have: an error does not say that the script did not run. */
  withdraw(undo: (client: Client) => unknown): void {
    for (const pending of this.#votes) {
      void pending.then((result) => {
        if (result.vote === "for" || !(result.error instanceof ResourceLockedError)) undo(result.client);
      });
    }
  }
}
