import type { ZooKeeper } from "@dlock/testbed";
import type { Figures } from "../report/figures.js";

/** Resolves with the requests that the servers have received, and the writes that they have committed. */
export async function zooKeeperUsage(servers: readonly ZooKeeper[]): Promise<Figures> {
  // A workload may have killed a server.
  const replies = await Promise.allSettled(servers.map((server) => server.say("srvr")));
  const valuesOf = (field: RegExp): readonly number[] =>
    replies.flatMap((reply) => (reply.status === "fulfilled" ? Number(field.exec(reply.value)?.[1]) : []));
  return {
    requests: valuesOf(/^Received: (\d+)/m).reduce((sum, requests) => sum + requests, 0),
    writes: Math.max(...valuesOf(/^Zxid: (\w+)/m)),
  };
}
