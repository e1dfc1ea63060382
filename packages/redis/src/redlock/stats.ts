import type { RedisClient } from "../client/driver/redis-client.js";

/** An ioredis client, or a client of node-redis 4 or later, for one server or cluster. */
export type Client = RedisClient;

/**
 * A client as we hand it back to the application. It is `any` because redlock 5 programs call ioredis methods on it,
 * and this package cannot depend on the ioredis types.
 */
// oxlint-disable-next-line typescript/no-explicit-any
export type AnyClient = any;

/** The vote of one server. */
export type ClientExecutionResult =
  | { readonly client: AnyClient; readonly vote: "for"; readonly value: number }
  | { readonly client: AnyClient; readonly vote: "against"; readonly error: Error };

/** The votes of one attempt. */
export interface ExecutionStats {
  readonly membershipSize: number;
  readonly quorumSize: number;
  readonly votesFor: Set<AnyClient>;
  readonly votesAgainst: Map<AnyClient, Error>;
}

/** The votes of each attempt of a call. Each promise resolves when all servers have voted. */
export interface ExecutionResult {
  attempts: readonly Promise<ExecutionStats>[];
}
