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
  | {
      /** The client of the server that voted. */
      readonly client: AnyClient;
      /** The operation succeeded on this server. */
      readonly vote: "for";
      /** The reply of the script, which is the number of keys that it changed. */
      readonly value: number;
    }
  | {
      /** The client of the server that voted. */
      readonly client: AnyClient;
      /** The server refused the operation, or the request failed. */
      readonly vote: "against";
      /** A `ResourceLockedError` if the server refused, otherwise the error of the request. */
      readonly error: Error;
    };

/** The votes of one attempt. */
export interface ExecutionStats {
  /** The number of servers. */
  readonly membershipSize: number;
  /** The number of votes that make a majority. */
  readonly quorumSize: number;
  /** The clients of the servers on which the operation succeeded. */
  readonly votesFor: Set<AnyClient>;
  /** The clients of the servers that refused or failed, each with its error. */
  readonly votesAgainst: Map<AnyClient, Error>;
}

/** The votes of each attempt of a call. Each promise resolves when all servers have voted. */
export interface ExecutionResult {
  /** One promise for each attempt, oldest first. */
  attempts: readonly Promise<ExecutionStats>[];
}
