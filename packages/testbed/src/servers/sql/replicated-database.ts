import { stopAll } from "../../engine/server.js";
import { Proxy } from "../../network/proxy.js";
import { type StartedDatabase, viaPort } from "./database.js";

/** The steps of a switchover and of a failover that differ between servers. */
export interface ReplicationSteps {
  /** Stops writes on `primary`, and resolves once `replica` has all of its data and accepts writes. */
  promote(replica: StartedDatabase, primary: StartedDatabase): Promise<void>;
  /** Runs after the address has moved, and resolves once the former primary replicates from its successor. */
  follow(former: StartedDatabase, primary: StartedDatabase): Promise<void>;
  /** Stops the replica from receiving anything more. */
  cutOff(replica: StartedDatabase): Promise<void>;
  /** Resolves once the replica of a dead primary accepts writes. */
  takeOver(replica: StartedDatabase): Promise<void>;
  /** Resolves with a new replica that has caught up. */
  startReplica(primary: StartedDatabase): Promise<StartedDatabase>;
}

/**
 * A SQL primary and its replica, behind one address. Like a name in DNS, the address leads new connections to the
 * current primary, and leaves open connections alone.
 */
export class ReplicatedDatabase {
  /** Logs in at the address, with an account that has no global privileges. */
  readonly url: string;
  readonly #address: Proxy;
  readonly #steps: ReplicationSteps;
  #primary: StartedDatabase;
  #replica: StartedDatabase;

  private constructor(servers: Pair, url: string, address: Proxy, steps: ReplicationSteps) {
    [this.#primary, this.#replica] = servers;
    this.url = viaPort(url, address.port);
    this.#address = address;
    this.#steps = steps;
  }

  /** `url` logs in to the primary, which is the first of the `servers`. */
  static async of(servers: Pair, url: string, steps: ReplicationSteps): Promise<ReplicatedDatabase> {
    return new ReplicatedDatabase(servers, url, await Proxy.start(servers[0].port), steps);
  }

  get primary(): StartedDatabase {
    return this.#primary;
  }

  get replica(): StartedDatabase {
    return this.#replica;
  }

  /** Swaps the roles of the servers without losing data, and moves the address. It can be repeated. */
  async switchover(): Promise<void> {
    await this.#steps.promote(this.#replica, this.#primary);
    [this.#primary, this.#replica] = [this.#replica, this.#primary];
    this.#address.moveTo(this.#primary.port);
    await this.#steps.follow(this.#replica, this.#primary);
  }

  /**
   * Cuts the replica off, and runs `whileLagging`. Then it kills the primary, promotes the replica, and moves the
   * address. Call `replaceReplica` before the next failover or switchover.
   */
  async failOver(whileLagging: () => Promise<void>): Promise<void> {
    await this.#steps.cutOff(this.#replica);
    await whileLagging();
    await this.#primary.server.kill();
    await this.#steps.takeOver(this.#replica);
    [this.#primary, this.#replica] = [this.#replica, this.#primary];
    this.#address.moveTo(this.#primary.port);
  }

  /** Starts a new replica in place of a killed primary, which has writes that its successor lacks. */
  async replaceReplica(): Promise<void> {
    const former = this.#replica;
    this.#replica = await this.#steps.startReplica(this.#primary);
    await former.stop();
  }

  async stop(): Promise<void> {
    await this.#address.close();
    await stopAll([this.#primary, this.#replica]);
  }
}

type Pair = readonly [primary: StartedDatabase, replica: StartedDatabase];
