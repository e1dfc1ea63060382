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
 * The pause for a cluster, which holds back the slots that a replaced primary had in our slot map.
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

  /** When we close the connection to a node that a planned failover has left without slots, nothing is held back. */
  disconnected({ address }: ServerConnection, greeting: Greeting): void {
    if (fieldOf(greeting.info, "run_id") === undefined) return;
    const pause = new RestartPause();
    pause.connected(greeting);
    const newShard: Shard = { pause, isIdentified: false };
    const shards = new Set<Shard>();
    for (let slot = 0; slot < hashSlotCount; slot++) {
      if (this.#connections.serverOf(slot) !== address) continue;
      const earlier = this.#shardsBySlot.get(slot);
      // A second disconnect must not cancel the pause that the first one has started, or may still start.
      const shard = earlier !== undefined && isPending(earlier) ? earlier : newShard;
      this.#shardsBySlot.set(slot, shard);
      shards.add(shard);
    }
    for (const shard of shards) {
      shard.isIdentified = false;
      shard.pause.disconnected();
    }
  }

  holdsBack(ttl: number, { slot }: LockKeys): boolean {
    const shard = this.#shardsBySlot.get(slot);
    return shard !== undefined && (!shard.isIdentified || shard.pause.holdsBack(ttl));
  }

  /** Also rejects with the driver's error, if no server has the slot yet. */
  async wait(key: string, keys: LockKeys, deadline: number, signal?: Signal): Promise<void> {
    const shard = this.#shardsBySlot.get(keys.slot);
    if (shard?.isIdentified !== false) return shard?.pause.wait(key, keys, deadline, signal);
    const info = await this.#connections.run(describeServerScript, keys, undefined, deadline);
    shard.pause.connected({ info, isFirst: false, followsFailoverEvent: false });
    shard.isIdentified = true;
  }
}

function isPending({ pause, isIdentified }: Shard): boolean {
  return isIdentified ? pause.holdsBack(0) : pause.isOutageRecent;
}
