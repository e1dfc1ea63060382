import { LockConfigError } from "@dlock/core";
import { isErrorReply } from "./error-reply.js";

/** The peer sent data that is not valid RESP, so it is probably not a Redis server. */
export class ProtocolError extends Error {
  constructor(detail: string) {
    super(`not an answer of Redis: ${detail}`);
  }
}

const clusterNodeError = () =>
  serverKindError(
    "a node of a cluster",
    "redis+cluster:, which finds the node of each key (or a client of the class Cluster)",
  );
const notClusterError = () =>
  serverKindError("one that is in no cluster", "redis:, or the address of a node of a cluster");
const sentinelError = () =>
  serverKindError("a sentinel", "redis+sentinel:, with the name of the primary that it watches");
const notSentinelError = () => serverKindError("one that is no sentinel", "redis:, or the address of a sentinel");
const unknownPrimaryError = () =>
  serverKindError(
    "a sentinel that watches no primary of this name",
    "the name of a primary that it watches, as in its sentinel.conf",
  );

/** Error replies that reveal a mismatch between the configured and the actual kind of server. */
const mismatchReplies: readonly (readonly [RegExp, () => LockConfigError])[] = [
  [/^ERR This instance has cluster support disabled/, notClusterError],
  [/^ERR unknown command ['`]cluster/i, notClusterError],
  [/^ERR unknown command ['`]sentinel/i, notSentinelError],
  [/^ERR No such master with that name/, unknownPrimaryError],
  [/^ERR SELECT is not allowed in cluster mode/, clusterNodeError],
  [/^MOVED /, clusterNodeError],
];

/** Returns a `LockConfigError` if `error` shows that the URL or client points at the wrong kind of server. */
export function wrongServerError(error: unknown): LockConfigError | undefined {
  if (error instanceof ProtocolError)
    return serverKindError("no Redis", `the port of a Redis server; ${error.message}`);
  return isErrorReply(error) ? mismatchReplies.find(([pattern]) => pattern.test(error.message))?.[1]() : undefined;
}

/** Throws if the reply to `INFO server` comes from a cluster node or a sentinel. */
export function checkServerMode(info: string): void {
  const [, mode] = /^(?:redis|server)_mode:(\w+)/m.exec(info) ?? [];
  if (mode === "cluster") throw clusterNodeError();
  if (mode === "sentinel") throw sentinelError();
}

function serverKindError(actual: string, expected: string): LockConfigError {
  return new LockConfigError("server", actual, expected);
}
