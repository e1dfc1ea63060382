import type { MongoClient } from "mongodb";
import { stopAll } from "../../engine/server.js";
import { loopback } from "../../network/free-port.js";
import { LinkGroup } from "../../network/link-group.js";
import type { Proxy } from "../../network/proxy.js";
import { until } from "../../processes/until.js";
import { MemberAddress } from "./member-address.js";
import { adminClient, type StartedMongoDB, startMongoDB } from "./mongodb.js";

const setName = "dlock";
const settleTimeoutMs = 90_000;

interface ReplicaSetOptions {
  /** The ms after which the members replace a silent primary; default 10,000, as in MongoDB. */
  readonly electionTimeoutMs?: number;
  /** Default 250, which starts a set sooner than MongoDB's 2,000, but can delay the successor of a silent primary. */
  readonly heartbeatIntervalMs?: number;
  /** Further arguments of each `mongod`. */
  readonly args?: readonly string[];
}

interface PeerLink {
  readonly ends: readonly StartedMongoDB[];
  readonly proxy: Proxy;
}

/** Starts a replica set of three members, and resolves when it has a primary and two secondaries. */
export async function startMongoDBReplicaSet(options: ReplicaSetOptions = {}): Promise<MongoDBReplicaSet> {
  const { electionTimeoutMs = 10_000, heartbeatIntervalMs = 250, args = [] } = options;
  const start = (): Promise<StartedMongoDB> => startMongoDB([`--replSet=${setName}`, "--oplogSize=100", ...args]);
  const members = await Promise.all([start(), start(), start()]);
  const addresses: MemberAddress[] = [];
  const peerLinks: PeerLink[] = [];
  for (const member of members) {
    const address = await MemberAddress.start(member.port);
    addresses.push(address);
    for (const other of members.filter((each) => each !== member)) {
      peerLinks.push({ ends: [other, member], proxy: await address.linkFrom(String(other.port)) });
    }
  }
  const hosts = addresses.map(({ port }) => `${loopback}:${port}`);
  const url = `mongodb://${hosts.join(",")}/locks?replicaSet=${setName}`;
  const set = new MongoDBReplicaSet(url, await adminClient(url), members, addresses, peerLinks);
  try {
    const settings = { electionTimeoutMillis: electionTimeoutMs, heartbeatIntervalMillis: heartbeatIntervalMs };
    const config = { _id: setName, members: hosts.map((host, _id) => ({ _id, host })), settings };
    const admin = members[0].client.db("admin");
    await admin.command({ replSetInitiate: config });
    // Saves the wait for the first election. It is refused until a majority has copied the data.
    const stepUp = (): Promise<boolean> => admin.command({ replSetStepUp: 1 }).then(Boolean, () => false);
    await until(stepUp, settleTimeoutMs, () => "the first member does not become primary");
    await set.settle();
  } catch (error) {
    await set.stop();
    throw error;
  }
  return set;
}

/** A replica set whose members and clients can be cut off from each other. */
export class MongoDBReplicaSet {
  readonly url: string;
  /** A client of the testbed's own, which does not go through any link. */
  readonly client: MongoClient;
  readonly members: readonly StartedMongoDB[];
  readonly #addresses: readonly MemberAddress[];
  readonly #peerLinks: readonly PeerLink[];
  #clientLinks = 0;

  constructor(
    url: string,
    client: MongoClient,
    members: readonly StartedMongoDB[],
    addresses: readonly MemberAddress[],
    peerLinks: readonly PeerLink[],
  ) {
    this.url = url;
    this.client = client;
    this.members = members;
    this.#addresses = addresses;
    this.#peerLinks = peerLinks;
  }

  /** Resolves when one of `candidates` is primary. */
  async primary(candidates: readonly StartedMongoDB[] = this.members): Promise<StartedMongoDB> {
    let index = -1;
    const isElected = async (): Promise<boolean> => {
      index = (await Promise.all(candidates.map(roleOf))).indexOf("primary");
      return index !== -1;
    };
    await until(isElected, settleTimeoutMs, () => "the replica set has no primary");
    return candidates[index] as StartedMongoDB;
  }

  /** Resolves when one member is primary and the others are secondaries. */
  async settle(): Promise<void> {
    let roles = "";
    const isSettled = async (): Promise<boolean> => {
      roles = (await Promise.all(this.members.map(roleOf))).toSorted().join();
      return roles === "primary,secondary,secondary";
    };
    await until(isSettled, settleTimeoutMs, () => `the members are ${roles}`);
  }

  /** Returns the links between a member and all others. Clients still reach that member. */
  around(member: StartedMongoDB): LinkGroup {
    return new LinkGroup(this.#peerLinks.filter(({ ends }) => ends.includes(member)).map(({ proxy }) => proxy));
  }

  /** Opens links to all members for the client that connects to the returned `url`. */
  async link(): Promise<LinkGroup & { readonly url: string; close(): Promise<void> }> {
    this.#clientLinks += 1;
    const appName = `dlock-link-${this.#clientLinks}`;
    const links = await Promise.all(this.#addresses.map((address) => address.linkFrom(appName)));
    const close = async (): Promise<void> => {
      await Promise.all(links.map((link) => link.close()));
    };
    return Object.assign(new LinkGroup(links), { url: `${this.url}&appName=${appName}`, close });
  }

  async stop(): Promise<void> {
    await Promise.all(this.#addresses.map((address) => address.close()));
    await stopAll(this.members);
    await this.client.close();
  }
}

export async function roleOf({ client, server }: StartedMongoDB): Promise<"primary" | "secondary" | "unavailable"> {
  if (!(await server.isRunning())) return "unavailable";
  const hello = await client
    .db("admin")
    .command({ hello: 1 }, { signal: AbortSignal.timeout(2_000) })
    .catch(() => undefined);
  if (hello?.["isWritablePrimary"]) return "primary";
  return hello?.["secondary"] ? "secondary" : "unavailable";
}
