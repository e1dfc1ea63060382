import type { Document, MongoClient } from "mongodb";
import { stopAll } from "../../engine/server.js";
import { loopback } from "../../network/free-port.js";
import { until } from "../../processes/until.js";
import { roleOf } from "./mongodb-replica-set.js";
import { adminClient, type StartedMongoDB, startMongoDB } from "./mongodb.js";

const setName = "managed";
const timeoutMs = 90_000;
const hostOf = ({ port }: StartedMongoDB): string => `${loopback}:${port}`;

interface SetConfig {
  readonly version: number;
  readonly members: readonly { readonly _id: number; readonly host: string }[];
}

/**
 * A replica set with access control, on which a test follows an operator's procedures. Unlike `MongoDBReplicaSet`, it
 * can change its members, and has no links for network faults.
 */
export class ManagedReplicaSet {
  /** Each member has a client that is logged in as the administrator. */
  readonly #admins = new Map<StartedMongoDB, MongoClient>();
  #nextId = 1;

  /** Starts three members. The user of `url` has only the documented minimum of privileges. */
  static async start(): Promise<ManagedReplicaSet> {
    const set = new ManagedReplicaSet();
    try {
      await set.#initiate();
      await set.addMember();
      await set.addMember();
      return set;
    } catch (error) {
      await set.stop();
      throw error;
    }
  }

  get members(): readonly StartedMongoDB[] {
    return [...this.#admins.keys()];
  }

  /** A URL with the current members. */
  get url(): string {
    return `mongodb://app:secret@${this.members.map(hostOf).join()}/locks?replicaSet=${setName}`;
  }

  /** Resolves with the primary once all other members are secondaries. */
  async primary(): Promise<StartedMongoDB> {
    let roles: readonly string[] = [];
    const isSettled = async (): Promise<boolean> => {
      roles = await Promise.all(this.members.map(roleOf));
      return roles.filter((role) => role !== "secondary").join() === "primary";
    };
    await until(isSettled, timeoutMs, () => `the members are ${roles.join()}`);
    return this.members[roles.indexOf("primary")] as StartedMongoDB;
  }

  /** Runs `rs.stepDown()`, and resolves with the former primary when another member has taken over. */
  async stepDown(): Promise<StartedMongoDB> {
    const former = await this.primary();
    await this.#command(former, { replSetStepDown: 60, secondaryCatchUpPeriodSecs: 30 });
    await this.primary();
    // Lets the member stand in the next election, for which a test does not want to wait a minute.
    await this.#command(former, { replSetFreeze: 0 });
    return former;
  }

  /** Restarts one member after the other, the primary last and after `stepDown`. Yields each when it is back. */
  async *rollingRestart(): AsyncGenerator<StartedMongoDB, void> {
    const primary = await this.primary();
    for (const member of [...this.members.filter((each) => each !== primary), primary]) {
      if (member === (await this.primary())) await this.stepDown();
      await this.#shutDown(member);
      await member.server.restart({ keepData: true });
      await this.primary();
      yield member;
    }
  }

  /** Starts an empty server, runs `rs.add()`, and resolves when the new member is a secondary that votes. */
  async addMember(): Promise<void> {
    const primary = await this.primary();
    const added = { _id: this.#nextId, host: hostOf(await this.#startMember()) };
    this.#nextId += 1;
    await this.#reconfigure(primary, (members) => [...members, added]);
    const isVoting = async (): Promise<boolean> => {
      const status = await this.#command(primary, { replSetGetStatus: 1 });
      return status["votingMembersCount"] === this.#admins.size;
    };
    await until(isVoting, timeoutMs, () => `${added.host} does not get a vote`);
  }

  /** Shuts a secondary down, and runs `rs.remove()`. */
  async removeMember(member: StartedMongoDB): Promise<void> {
    const primary = await this.primary();
    await this.#shutDown(member);
    await this.#reconfigure(primary, (members) => members.filter(({ host }) => host !== hostOf(member)));
    await this.#admins.get(member)?.close();
    await member.stop();
    this.#admins.delete(member);
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#admins.values()].map((admin) => admin.close()));
    await stopAll(this.members);
  }

  async #initiate(): Promise<void> {
    const first = await this.#startMember();
    // A client on the same machine needs no login for these two commands while there is no user.
    const anonymous = first.client.db("admin");
    const members = [{ _id: 0, host: hostOf(first) }];
    await anonymous.command({ replSetInitiate: { _id: setName, members, settings: { heartbeatIntervalMillis: 250 } } });
    await this.primary();
    await anonymous.command({ createUser: "root", pwd: "secret", roles: ["root"] });
    const privileges = [{ resource: { db: "locks", collection: "dlock" }, actions: ["find", "insert", "update"] }];
    await this.#command(first, { createRole: "dlock", privileges, roles: [] }, "locks");
    await this.#command(first, { createUser: "app", pwd: "secret", roles: ["dlock"] }, "locks");
    const indexes = [{ name: "idleAt_1", key: { idleAt: 1 }, expireAfterSeconds: 600 }];
    await this.#command(first, { createIndexes: "dlock", indexes }, "locks");
  }

  async #startMember(): Promise<StartedMongoDB> {
    const args = [`--replSet=${setName}`, "--oplogSize=100", "--keyFile=key"];
    const member = await startMongoDB(args, { files: { key: "dlocktestbed" } });
    this.#admins.set(member, await adminClient(`mongodb://root:secret@${hostOf(member)}/?directConnection=true`));
    return member;
  }

  async #reconfigure(
    primary: StartedMongoDB,
    change: (members: SetConfig["members"]) => SetConfig["members"],
  ): Promise<void> {
    const config = (await this.#command(primary, { replSetGetConfig: 1 }))["config"] as SetConfig;
    const changed = { ...config, version: config.version + 1, members: change(config.members) };
    await this.#command(primary, { replSetReconfig: changed });
  }

  async #shutDown(member: StartedMongoDB): Promise<void> {
    // The server closes the connection instead of replying. By default it would first wait 15 seconds for its clients.
    await this.#command(member, { shutdown: 1, timeoutSecs: 0 }).catch(() => {});
    const hasEnded = async (): Promise<boolean> => !(await member.server.isRunning());
    await until(hasEnded, timeoutMs, () => `${hostOf(member)} does not shut down`);
  }

  #command(member: StartedMongoDB, command: Document, database = "admin"): Promise<Document> {
    // Every member is in the map until it is removed.
    return this.#admins.get(member)!.db(database).command(command);
  }
}
