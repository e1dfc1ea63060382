import { type MongoDB, type MongoDBReplicaSet, startMongoDB, startMongoDBReplicaSet } from "@dlock/testbed";
import type { Fault } from "../../faults/fault.js";
import { serverFaults } from "../../faults/server-faults.js";
import type { Environment } from "../environment.js";

const electionTimeoutMs = 1_500;
/** The driver checks a lost server only every 500 ms. */
const standaloneTtlMs = 1_500;

/** Starts a standalone server. */
export async function mongodbEnvironment(workers: number): Promise<Environment> {
  const mongodb = await startMongoDB();
  const clientLinks = await Promise.all(Array.from({ length: workers }, () => mongodb.link()));
  return {
    name: "mongodb",
    entries: clientLinks.map(({ url }) => ({ url })),
    clientLinks,
    directEntry: { url: mongodb.url },
    ttl: standaloneTtlMs,
    maxRecoveryMs: 8_000,
    deadWaiterDelayMs: standaloneTtlMs + 300,
    faults: serverFaults(() => mongodb.server, { loses: "holds" }),
    ...contentsOf(mongodb.client),
    stop: () => mongodb.stop(),
  };
}

/** Starts a replica set of three members. Each fault on the primary lasts until another member has taken over. */
export async function replicaSetEnvironment(workers: number): Promise<Environment> {
  const set = await startMongoDBReplicaSet({ electionTimeoutMs });
  const clientLinks = await Promise.all(Array.from({ length: workers }, () => set.link()));
  // The ttl is long enough for many holds to outlive a failover. The new primary must not grant those locks again.
  const ttl = 4_000;
  return {
    name: "mongodb-replica-set",
    entries: clientLinks.map(({ url }) => ({ url })),
    clientLinks,
    directEntry: { url: set.url },
    ttl,
    timeScaleMs: 1_200,
    maxRecoveryMs: 15_000,
    deadWaiterDelayMs: ttl + 300,
    faults: [
      primaryFault(set, "primary-killed", async ({ server }) => {
        await server.kill();
        return () => server.restart({ keepData: true });
      }),
      primaryFault(set, "primary-paused", async ({ server }) => {
        await server.pause();
        return () => server.resume();
      }),
      // The clients can still reach the old primary, and the writes that it accepts meanwhile are rolled back.
      primaryFault(set, "primary-partitioned", async (primary) => {
        const links = set.around(primary);
        links.freeze();
        return async () => links.heal();
      }),
    ],
    settle: () => set.settle(),
    ...contentsOf(set.client),
    stop: () => set.stop(),
  };
}

function primaryFault(
  set: MongoDBReplicaSet,
  name: string,
  disturb: (primary: MongoDBReplicaSet["members"][number]) => Promise<() => Promise<void>>,
): Fault {
  return {
    name,
    async inject() {
      const primary = await set.primary();
      const heal = await disturb(primary);
      await set.primary(set.members.filter((member) => member !== primary));
      return async () => {
        await heal();
        await set.settle();
        // A new primary accepts writes before a majority replicates from it. Wait for a majority write, or the next
        // fault would prolong the same outage.
        await set.client
          .db()
          .collection("probe")
          .insertOne({}, { writeConcern: { w: "majority" } });
      };
    },
  };
}

function contentsOf(client: MongoDB["client"]): Pick<Environment, "residue" | "census"> {
  // A document without a live queue entry remains by design, until the TTL index removes it.
  const liveKeys = (): Promise<string[]> =>
    client
      .db()
      .collection<{ key: string }>("dlock")
      .distinct("key", { "queue.expiresAt": { $gt: new Date() } });
  return {
    residue: liveKeys,
    async census() {
      const status = await client.db("admin").command({ serverStatus: 1 });
      return { connections: Number(status["connections"].current), stored: (await liveKeys()).length };
    },
  };
}
