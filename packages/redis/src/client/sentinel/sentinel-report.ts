import type { Address } from "@dlock/core/adapter";
import { isErrorReply } from "../errors/error-reply.js";
import type { Connection } from "../driver/connection.js";

/** The states of a failover in which its sentinel already names the new primary. */
const promotedStates = ["reconf_slaves", "update_config"];

/** Another sentinel that monitors the same primary. */
export interface Peer extends Address {
  readonly id: string;
  /** True if it has not replied for `down-after-milliseconds`. Sentinels go on listing such a peer indefinitely. */
  readonly isDown: boolean;
}

/** What one sentinel knows about a primary. */
export interface SentinelReport {
  /** The id of the sentinel itself, unless the user may not read it. */
  readonly id: string | undefined;
  readonly primary: Address;
  /** Every failover raises this number, so the report with the highest one is the most recent. */
  readonly epoch: number;
  /** True if this sentinel is running a failover, and still names the old primary. */
  readonly isPromoting: boolean;
  /** Set if the sentinel refuses SENTINEL MASTER. Then `epoch` is 0 and `isPromoting` is false. */
  readonly stateRefusal: Error | undefined;
  readonly peers: readonly Peer[];
}

/** Asks a sentinel about the primary called `name`, in one round trip. Rejects with the driver's error. */
export async function askSentinel(connection: Connection, name: string): Promise<SentinelReport> {
  const askIfPermitted = (...args: string[]) => connection.send("SENTINEL", ...args).catch(keepErrorReply);
  // The state is read before the address, so that a promotion in between cannot make the old address look final.
  const [id, state, peers, primary] = await Promise.all([
    askIfPermitted("myid"),
    askIfPermitted("master", name),
    askIfPermitted("sentinels", name),
    connection.send("SENTINEL", "get-master-addr-by-name", name),
  ]);
  // For an unknown primary the address is just null, but the errors of the other commands explain the problem.
  if (!Array.isArray(primary)) throw [peers, state].find(isErrorReply) ?? new Error(`no sentinel monitors ${name}`);
  const field = fieldsOf(state);
  return {
    id: typeof id === "string" ? id : undefined,
    primary: { host: String(primary[0]), port: Number(primary[1]) },
    epoch: Number(field("config-epoch")) || 0,
    isPromoting: field("flags").includes("failover_in_progress") && !promotedStates.includes(field("failover-state")),
    stateRefusal: isErrorReply(state) ? state : undefined,
    peers: Array.isArray(peers) ? peers.map(peerOf).filter(({ port }) => port > 0 && port <= 65_535) : [],
  };
}

function keepErrorReply(error: unknown): Error {
  if (!isErrorReply(error)) throw error;
  return error;
}

function peerOf(reply: unknown): Peer {
  const field = fieldsOf(reply);
  return {
    host: field("ip"),
    port: Number(field("port")),
    id: field("runid"),
    isDown: field("flags").includes("s_down"),
  };
}

/** Reads a reply of alternating field names and values. A missing field is `""`. */
function fieldsOf(reply: unknown): (name: string) => string {
  const items: readonly unknown[] = Array.isArray(reply) ? reply : [];
  return (name) => {
    const index = items.findIndex((item, position) => position % 2 === 0 && item === name);
    return index === -1 ? "" : String(items[index + 1]);
  };
}
