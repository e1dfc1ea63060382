import { LockConfigError } from "@dlock/core";
import { isErrorReply } from "./error-reply.js";

/** The peer sent data that is not valid RESP, so it is probably not a Redis server. */
export class ForeignAnswer extends Error {
  constructor(answer: string) {
    super(`not an answer of Redis: ${answer}`);
  }
}

const clusterNode = () =>
  wrong("a node of a cluster", "redis+cluster:, which finds the node of each key (or a client of the class Cluster)");
const noCluster = () => wrong("one that is in no cluster", "redis:, or the address of a node of a cluster");
const sentinel = () => wrong("a sentinel", "redis+sentinel:, with the name of the primary that it watches");
const noSentinel = () => wrong("one that is no sentinel", "redis:, or the address of a sentinel");
const unknownName = () =>
  wrong(
    "a sentinel that watches no primary of this name",
    "the name of a primary that it watches, as in its sentinel.conf",
  );

/** Error replies that reveal a mismatch between the configured and the actual kind of server. */
const replies: readonly (readonly [RegExp, () => LockConfigError])[] = [
  [/^ERR This instance has cluster support disabled/, noCluster],
  [/^ERR unknown command ['`]cluster/i, noCluster],
  [/^ERR unknown command ['`]sentinel/i, noSentinel],
  [/^ERR No such master with that name/, unknownName],
  [/^ERR SELECT is not allowed in cluster mode/, clusterNode],
  [/^MOVED /, clusterNode],
];

/** Returns a `LockConfigError` if `error` shows that the URL or client points at the wrong kind of server. */
export function wrongServerError(error: unknown): LockConfigError | undefined {
  if (error instanceof ForeignAnswer) return wrong("no Redis", `the port of a Redis server; ${error.message}`);
  return isErrorReply(error) ? replies.find(([pattern]) => pattern.test(error.message))?.[1]() : undefined;
}

/** Throws if the reply to `INFO server` comes from a cluster node or a sentinel. */
export function checkServerMode(info: string): void {
  const [, mode] = /^(?:redis|server)_mode:(\w+)/m.exec(info) ?? [];
  if (mode === "cluster") throw clusterNode();
  if (mode === "sentinel") throw sentinel();
}

function wrong(seen: string, wanted: string): LockConfigError {
  return new LockConfigError("server", seen, wanted);
}
