import { type Harness, type Link, type Peer, spawnHolder } from "@dlock/conformance";
import type { Guarantees } from "@dlock/core";
import { mongodbProvider } from "@dlock/mongodb";
import type { MongoClient } from "mongodb";

interface Deployment {
  readonly url: string;
  readonly client: MongoClient;
  link(): Promise<Link & { readonly url: string; close(): Promise<void> }>;
}

export const standaloneGuarantees: Guarantees = {
  exclusion: "server",
  failover: "none",
  fencing: "unless-data-and-clock-lost",
  alive: "lease",
  order: "fifo",
  waiting: "poll",
  modes: ["exclusive", "shared", "semaphore"],
};
export const replicaSetGuarantees: Guarantees = { ...standaloneGuarantees, exclusion: "consensus", failover: "keeps" };

/** Lets the server look for expired documents every second instead of every minute. */
export const fastTtlMonitor = ["--setParameter=ttlMonitorSleepSecs=1"];

/** Removes idle documents as soon as possible, so that the tests also run across their removal. */
export async function withoutRetention({ client }: Deployment): Promise<Pick<Harness, "residue">> {
  const documents = client.db().collection<{ key: string; idleAt: Date }>("dlock");
  await documents.createIndex({ idleAt: 1 }, { expireAfterSeconds: 0 });
  // A document with an empty queue stays by design, for its token.
  const withEntries = () => documents.find({ "queue.0": { $exists: true } }).toArray();
  return { residue: async () => (await withEntries()).map(({ key }) => key) };
}

export function harnessOf(name: string, deployment: Deployment, guarantees: Guarantees): Harness {
  return {
    name,
    guarantees,
    offers: [
      "inspect",
      "list",
      "forceRelease",
      "revoke",
      "evict",
      "raise",
      "downgrade",
      "transfer",
      "takeOver",
      "waitTurn",
      "missingAtRelease",
    ],
    // Every renewal waits for the journal, and the driver waits 500 ms before it checks a lost server again.
    // The provider probes its connections after 25 idle seconds.
    timing: { ttl: 2_000, slack: 1_000, deadWaiter: 1_000, idle: 26_000 },
    open: async () => peerOf(deployment.url),
    async openLinked() {
      const link = await deployment.link();
      const { provider } = peerOf(link.url);
      const close = async (): Promise<void> => {
        await provider.close?.();
        await link.close();
      };
      return { provider, link, close };
    },
    spawn: () => spawnHolder(new URL("child/peer.mjs", import.meta.url), deployment.url),
  };
}

function peerOf(url: string): Peer {
  const provider = mongodbProvider({ url });
  return { provider, close: () => provider.close() };
}
