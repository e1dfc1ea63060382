import {
  type FencingToken,
  type Finding,
  type Guarantees,
  LockBackendError,
  LockConfigError,
  type LockProvider,
  type LockStatus,
} from "@dlock/core";
import {
  checkKey,
  checkRequest,
  type ClaimRequest,
  defaultBackendTimeout,
  keepProcessAlive,
  type LeaseClaim,
  listLocks,
  monotonicNow,
} from "@dlock/core/adapter";
import type { DriverName } from "../../client/driver/driver-name.js";
import type { ConnectionSource, ServerConnection } from "../../client/driver/driver.js";
import type { Script } from "../../client/driver/script.js";
import { toLockError } from "../../client/errors/lock-error.js";
import { diagnoseServers } from "../../client/server-findings.js";
import { hashSlotOf } from "../../client/keys/hash-slot.js";
import { type LockKeys, lockKeysOf } from "../../client/keys/lock-keys.js";
import type { Settings } from "../../config/redis-options.js";
import { Deployment } from "../deployment.js";
import { lockNames } from "../lock-names.js";
import { labelOf } from "../names/claim-name.js";
import { RedisClaim } from "../redis-claim.js";
import { isOtherType, scriptError } from "../script-error.js";
import type { HoldName } from "../scripts/force-release.js";
import { LockChannels } from "./lock-channels.js";
import { channelOf, fencedLockLayout, lockLayout } from "./redisson-names.js";
import { type Holder, type RedissonScripts, redissonScripts } from "./redisson-scripts.js";

/** The locks that Redisson calls `RLock` and `RFencedLock`. Claims are those of dlock's own layout, with other scripts and other channels. */
export class RedissonProvider implements LockProvider {
  readonly guarantees: Guarantees;
  readonly driver: DriverName;
  readonly #deployment: Deployment<RedissonScripts>;
  readonly #channels: LockChannels;

  constructor(source: ConnectionSource, settings: Settings) {
    const fenced = settings.layout === "redisson-fenced";
    this.guarantees = {
      exclusion: "server",
      failover: "may-forget",
      fencing: fenced ? "best-effort" : "unless-data-and-clock-lost",
      alive: "lease",
      order: "none",
      waiting: "push",
      modes: ["exclusive"],
    };
    this.driver = source.driver;
    const layout = fenced ? fencedLockLayout : lockLayout;
    this.#deployment = new Deployment(source, settings, layout, (sharded) => redissonScripts({ fenced, sharded }));
    this.#channels = new LockChannels(this.#deployment);
  }

  claim(request: ClaimRequest): LeaseClaim {
    checkRequest(this.guarantees, request);
    const { lock, slot } = this.#keysOf(request.key);
    const claim = new RedisClaim(this.#deployment, request);
    const [channel, { wakeUp }] = [channelOf(lock), claim.acquisition.place];
    let released = false;
    return {
      get revoked() {
        return claim.revoked;
      },
      tryAcquire: async (deadline) => {
        const token = await claim.tryAcquire(deadline);
        if (token !== undefined) this.#channels.leave(channel, wakeUp);
        return token;
      },
      waitTurn: (signal) => {
        if (!released) this.#channels.join(channel, slot, wakeUp);
        return wakeUp.wait(signal);
      },
      renew: (ttl) => claim.renew(ttl),
      raise: (floor) => claim.raise(floor),
      release: () => {
        released = true;
        this.#channels.leave(channel, wakeUp);
        return claim.release();
      },
    };
  }

  async inspect(key: string): Promise<LockStatus> {
    return statusOf(key, await this.#run(this.#deployment.scripts.inspect, key, undefined));
  }

  async *list(pattern: string): AsyncGenerator<LockStatus, void> {
    const { connections, settings } = this.#deployment;
    // Without a namespace, most hashes belong to the application.
    const inspect = (key: string) =>
      this.inspect(key).catch((error: Error) => {
        if (error instanceof LockConfigError || isOtherType(error.cause)) return statusOf(key, undefined);
        throw error;
      });
    try {
      await this.connect();
      yield* listLocks(lockNames(connections, settings.namespace, pattern, isHash), pattern, inspect);
    } catch (error) {
      throw toLockError(error);
    }
  }

  async forceRelease(key: string): Promise<boolean> {
    return this.#end(key, await this.#holdOf(key));
  }

  async revoke(key: string, fencingToken: FencingToken): Promise<void> {
    const hold = await this.#holdOf(key, fencingToken);
    if (hold !== undefined) await this.#run(this.#deployment.scripts.revoke, key, hold);
  }

  async evict(key: string, fencingToken: FencingToken): Promise<void> {
    await this.#end(key, await this.#holdOf(key, fencingToken));
  }

  diagnose(): Promise<readonly Finding[]> {
    return diagnoseServers(this.#deployment.connections);
  }

  async connect(): Promise<void> {
    await keepProcessAlive(this.#deployment.connections.ready(monotonicNow() + defaultBackendTimeout));
  }

  async close(): Promise<void> {
    this.#deployment.close();
    this.#channels.close();
  }

  /** Resolves with the hold of a key; with a token, only if it has that one. Rejects for a hold of Redisson, whose holder nobody can tell. */
  async #holdOf(key: string, token?: FencingToken): Promise<HoldName | undefined> {
    const holder = await this.#run(this.#deployment.scripts.inspect, key, undefined);
    if (holder === undefined || (token !== undefined && holder.fence !== String(token))) return undefined;
    if (isOurs(holder)) return { claimName: holder.field, fence: holder.fence };
    const message = `"${key}" is held by Redisson (${holder.field}), which would go on without knowing: end that process, or call forceUnlock() of Redisson`;
    throw new LockBackendError(message, { key, noEffect: true });
  }

  async #end(key: string, hold: HoldName | undefined): Promise<boolean> {
    return (
      hold !== undefined && this.#run(this.#deployment.scripts.undo, key, { ...hold, ticket: undefined, polls: false })
    );
  }

  #keysOf(key: string): LockKeys {
    const { connections, layout, settings } = this.#deployment;
    const keys = lockKeysOf(settings.namespace + key, layout);
    if (connections.isSharded && hashSlotOf(channelOf(keys.lock)) !== keys.slot)
      throw new LockConfigError("key", key, "one without braces, or with a {tag}: Redisson needs that in a cluster");
    return keys;
  }

  async #run<Args, Reply>(script: Script<Args, Reply>, key: string, args: Args): Promise<Reply> {
    const keys = this.#keysOf(checkKey(key));
    try {
      return await keepProcessAlive(
        this.#deployment.connections.run(script, keys, args, monotonicNow() + defaultBackendTimeout),
      );
    } catch (error) {
      throw scriptError(error, keys, { key });
    }
  }
}

async function isHash(server: ServerConnection, name: string): Promise<boolean> {
  return (await server.send("TYPE", name)) === "hash";
}

function isOurs({ field }: Holder): boolean {
  return /^dlock\d+\./.test(field);
}

/** Nobody knows who waits: Redisson has no queue. */
function statusOf(key: string, holder: Holder | undefined): LockStatus {
  if (holder === undefined) return { key, holders: [], waiters: [] };
  const { field, fence, pttl } = holder;
  const owner = isOurs(holder) ? labelOf(field) : `Redisson ${field}`;
  const fencingToken = /^\d+$/.test(fence) ? BigInt(fence) : 0n;
  return { key, holders: [{ owner, mode: "exclusive", fencingToken, expiresIn: pttl }], waiters: [] };
}
