import { startRedisQuorum } from "@dlock/testbed";
import type { Fault } from "../../faults/fault.js";
import { PasswordFile } from "../../faults/password-file.js";
import { nearMemberKilled } from "../../faults/redis/near-member-killed.js";
import { selectDenied } from "../../faults/redis/select-denied.js";
import { serverFaults } from "../../faults/server-faults.js";
import type { Environment } from "../environment.js";
import { application, redisDrivers } from "./redis-application.js";
import { redisCensus, redisResidue } from "./redis-residue.js";
import { redisRotation } from "./redis-rotation.js";

/** Starts three independent servers. */
export async function quorumEnvironment(workers: number): Promise<Environment> {
  const group = await startRedisQuorum(3, application.config);
  const clients = group.nodes.map(({ client }) => client);
  const file = new PasswordFile(application.password);
  const clientLinks = await Promise.all(Array.from({ length: workers }, () => group.link()));
  let next = 0;
  // Pick the servers round-robin, so that only one is down at a time.
  const nextNode = () => group.nodes[next++ % group.nodes.length] as (typeof group.nodes)[number];
  const majorityPaused: Fault = {
    name: "majority-paused",
    async inject() {
      const two = [nextNode(), nextNode()];
      await Promise.all(two.map(({ server }) => server.pause()));
      return async () => {
        await Promise.all(two.map(({ server }) => server.resume()));
      };
    },
  };
  const url = (addresses: readonly { readonly host: string; readonly port: number }[]): string =>
    application.url(`redis+quorum://${addresses.map(({ host, port }) => `${host}:${port}`).join(",")}`);
  return {
    name: "redis-quorum",
    combinesCounters: true,
    entries: clientLinks.map(({ addresses }) => ({ url: url(addresses), passwordFile: file.path })),
    drivers: redisDrivers,
    clientLinks,
    directEntry: { url: `${group.url}/${application.database}` },
    ttl: 600,
    maxRecoveryMs: 6_000,
    deadWaiterDelayMs: 0,
    faults: [
      // This quorum is new, and several members are wiped within 30 seconds, so one holder is not promised.
      ...serverFaults(() => nextNode().server, { loses: "holds", promise: "told-soon" }),
      majorityPaused,
      nearMemberKilled(
        group.nodes.map(({ server }) => server),
        clientLinks,
      ),
      selectDenied(clients, application.user),
      redisRotation(clients, file),
    ],
    residue: () => redisResidue(clients, application.databases),
    census: () => redisCensus(clients, application.databases),
    stop: async () => {
      await group.stop();
      await Promise.all(clientLinks.map((link) => link.close()));
      file.remove();
    },
  };
}
