import { LockConfigError } from "@dlock/core";
import { isErrorReply } from "./error-reply.js";

/** The peer sent data that is not valid RESP, so it is probably not a Redis server. */
export class ProtocolError extends Error {
  constructor(detail: string) {
    super(`not a Redis reply: ${detail}`);
  }
}

const clusterNodeError = () => serverKindError("a cluster node", "a redis+cluster: URL or a cluster client");
const notClusterError = () => serverKindError("not part of a cluster", "a redis: URL or the address of a cluster node");
const sentinelError = () => serverKindError("a sentinel", "a redis+sentinel: URL with the name of the primary");
const notSentinelError = () => serverKindError("not a sentinel", "a redis: URL or the address of a sentinel");
const unknownPrimaryError = () =>
  serverKindError("a sentinel that monitors no primary of this name", "a name from its sentinel.conf");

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
  if (error instanceof ProtocolError) {
    return serverKindError("not Redis", `the port of a Redis server (${error.message})`);
  }
  return isErrorReply(error) ? mismatchReplies.find(([pattern]) => pattern.test(error.message))?.[1]() : undefined;
}

/** Throws if the reply to `INFO server` comes from a cluster node or a sentinel. */
export function checkServerMode(info: string): void {
  const [, mode] = /^(?:redis|server)_mode:(\w+)/m.exec(info) ?? [];
  if (mode === "cluster") throw clusterNodeError();
  if (mode === "sentinel") throw sentinelError();
}

function serverKindError(actual: string, expected: string): LockConfigError {
  return new LockConfigError({
    field: "server",
    value: actual,
    accepted: expected,
    message: `The server is ${actual}. Use ${expected}.`,
  });
}
