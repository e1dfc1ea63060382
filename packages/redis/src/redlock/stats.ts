import type { RedisClient } from "../client/driver/redis-client.js";

/** A client of ioredis, or of node-redis 4 or later, that is connected to one server or cluster. */
export type Client = RedisClient;

/** A client as the application gets it back. Programs for redlock 5 call methods of ioredis on it, whose types this package cannot depend on. */
// oxlint-disable-next-line typescript/no-explicit-any
export type GivenClient = any;

/** The vote of one server. */
export type ClientExecutionResult =
  | { readonly client: GivenClient; readonly vote: "for"; readonly value: number }
  | { readonly client: GivenClient; readonly vote: "against"; readonly error: Error };

/** The votes of one try. */
export interface ExecutionStats {
  readonly membershipSize: number;
  readonly quorumSize: number;
  readonly votesFor: Set<GivenClient>;
  readonly votesAgainst: Map<GivenClient, Error>;
}

/** What a call did, try by try. Each promise resolves when all servers have voted. */
export interface ExecutionResult {
  attempts: readonly Promise<ExecutionStats>[];
}
