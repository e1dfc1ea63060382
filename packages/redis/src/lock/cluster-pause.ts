import type { Signal } from "@dlock/core";
import type { CommandConnections, Greeting } from "../client/command-connections.js";
import type { ServerConnection } from "../client/driver/driver.js";
import { fieldOf } from "../client/driver/server-info.js";
import { hashSlotCount } from "../client/keys/hash-slot.js";
import type { LockKeys } from "../client/keys/lock-keys.js";
import { type AttemptPause, RestartPause } from "./restart-pause.js";
import { describeServerScript } from "./scripts/describe-server.js";

/** The slots of a primary whose connection has closed. */
interface Shard {
  readonly pause: RestartPause;
  /** True once we know which server has these slots now. */
  isIdentified: boolean;
}

/**
 * The pause for a cluster, which holds back only the slots of the primary that was replaced.
 *
 * A new connection cannot start it. The successor may have another address, and a restarted node refuses all keys for
 * its first two seconds, in which no holder can check its locks. So the first attempt after a disconnect asks which
 * server has its slot, and the reply starts the pause.
 */
export class ClusterPause implements AttemptPause {
  readonly #connections: CommandConnections;
  readonly #shardsBySlot = new Map<number, Shard>();

  constructor(connections: CommandConnections) {
    this.#connections = connections;
  }

  connected(): void {}

  /** After a planned failover, we close the connection to a node that has no slots left, so nothing is held back. */
  disconnected({ address }: ServerConnection, greeting: Greeting): void {
    if (fieldOf(greeting.info, "run_id") === undefined) return;
    const shard: Shard = { pause: new RestartPause(), isIdentified: false };
    shard.pause.connected(greeting);
    shard.pause.disconnected();
    for (let slot = 0; slot < hashSlotCount; slot++) {
      if (this.#connections.serverOf(slot) === address) this.#shardsBySlot.set(slot, shard);
    }
  }

  holdsBack(ttl: number, { slot }: LockKeys): boolean {
    const shard = this.#shardsBySlot.get(slot);
    if (shard === undefined) return false;
    return shard.isIdentified ? shard.pause.holdsBack(ttl) : shard.pause.mayHaveHolders(ttl);
  }

  /** Also rejects with the driver's error, if no server has the slot yet. */
  async wait(key: string, keys: LockKeys, deadline: number, signal?: Signal): Promise<void> {
    const shard = this.#shardsBySlot.get(keys.slot);
    if (shard?.isIdentified === false) {
      const info = await this.#connections.run(describeServerScript, keys, undefined, deadline);
      shard.pause.connected({ info, isFirst: false, followsFailoverEvent: false });
      shard.isIdentified = true;
    }
    await shard?.pause.wait(key, keys, deadline, signal);
  }
}
