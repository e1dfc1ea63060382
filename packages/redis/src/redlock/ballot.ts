import { isCrossSlot } from "./cross-slot.js";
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
    const [passed, locked] = [Promise.withResolvers<boolean>(), Promise.withResolvers<void>()];
    this.passed = passed.promise;
    this.locked = locked.promise;
    for (const pending of this.#votes) {
      void pending.then((result) => {
        if (result.vote === "for") stats.votesFor.add(result.client);
        else stats.votesAgainst.set(result.client, result.error);
        if (stats.votesFor.size >= quorumSize) passed.resolve(true);
        if (stats.votesAgainst.size > membershipSize - quorumSize) passed.resolve(false);
        if (this.isLocked) locked.resolve();
      });
    }
    this.stats = Promise.all(this.#votes).then(() => stats);
  }

  /** True if so many servers report that the lock is not ours that a majority is impossible. */
  get isLocked(): boolean {
    return this.#isBlockedBy((error) => error instanceof ResourceLockedError);
  }

  /** True if so many clusters report CROSSSLOT that a majority is impossible. */
  isCrossSlot(resources: readonly string[]): boolean {
    return this.#isBlockedBy((error) => isCrossSlot(error, resources));
  }

  hasVotedAgainst(client: Client): boolean {
    return this.#stats.votesAgainst.has(client);
  }

  /**
   * Calls `undo` for each server that ran the script or may have run it. A connection error does not prove that it did
   * not. Resolves when all servers are done.
   */
  rollBack(undo: (client: Client) => Promise<unknown>): Promise<unknown> {
    return Promise.all(
      this.#votes.map(async (pending) => {
        const result = await pending;
        if (result.vote === "for" || !(result.error instanceof ResourceLockedError)) await undo(result.client);
      }),
    );
  }

  #isBlockedBy(matches: (error: Error) => boolean): boolean {
    const { membershipSize, quorumSize, votesAgainst } = this.#stats;
    return [...votesAgainst.values()].filter(matches).length > membershipSize - quorumSize;
  }
}
