import {
  type FencingToken,
  type Finding,
  type Guarantees,
  LockBackendError,
  type LockProvider,
  type LockStatus,
} from "@dlock/core";
import {
  checkKey,
  checkRequest,
  type ClaimRequest,
  keepProcessAlive,
  type LeaseClaim,
  listLocks,
  monotonicNow,
  defaultBackendTimeout,
} from "@dlock/core/adapter";
import type { DriverName } from "../client/driver/driver-name.js";
import type { ConnectionSource } from "../client/driver/driver.js";
import { toLockError } from "../client/errors/lock-error.js";
import { diagnoseServers } from "../client/server-findings.js";
import { scriptError } from "./script-error.js";
import { type Layout, presentLayout } from "../client/keys/layout.js";
import { lockKeysOf } from "../client/keys/lock-keys.js";
import { forceReleaseScript, type HoldName } from "./scripts/force-release.js";
import { type Inspection, inspectScript } from "./scripts/inspect.js";
import { revokeScript } from "./scripts/revoke.js";
import type { Script } from "../client/driver/script.js";
import { Deployment } from "./deployment.js";
import { lockNames } from "./lock-names.js";
import { holdNamesOf, lockStatusOf } from "./lock-status.js";
import { RedissonProvider } from "./redisson/redisson-provider.js";
import { ownScripts } from "./scripts/claim-scripts.js";
import { RedisClaim } from "./redis-claim.js";
import { type RedisOptions, settingsOf } from "../config/redis-options.js";

/** Returns a provider for the locks at the servers of `source`. Throws `LockConfigError` for options that are not accepted. */
export function openProvider(source: ConnectionSource, options: RedisOptions): LeaseProvider | RedissonProvider {
  const settings = settingsOf(options);
  if (settings.layout !== "dlock") return new RedissonProvider(source, settings);
  const guarantees: Guarantees = {
    exclusion: "server",
    failover: "may-forget",
    fencing: "unless-data-and-clock-lost",
    alive: "lease",
    order: settings.order,
    waiting: settings.order === "fifo" ? "push" : "poll",
    modes: ["exclusive", "shared", "semaphore"],
  };
  return new LeaseProvider(
    new Deployment(source, settings, presentLayout, () => ownScripts),
    guarantees,
    source.driver,
  );
}

/** Locks of one deployment, each of which is a lease. */
export class LeaseProvider implements LockProvider {
  readonly guarantees: Guarantees;
  readonly driver: DriverName;
  readonly #deployment: Deployment;

  constructor(deployment: Deployment, guarantees: Guarantees, driver: DriverName) {
    this.#deployment = deployment;
    this.guarantees = guarantees;
    this.driver = driver;
  }

  claim(request: ClaimRequest): LeaseClaim {
    checkRequest(this.guarantees, request);
    return new RedisClaim(this.#deployment, request);
  }

  async inspect(key: string): Promise<LockStatus> {
    const { layout, inspection } = await this.#inspect(key);
    return lockStatusOf(key, layout, inspection);
  }

  async *list(pattern: string): AsyncGenerator<LockStatus, void> {
    const { connections, settings } = this.#deployment;
    try {
      await this.connect();
      yield* listLocks(lockNames(connections, settings.namespace, pattern), pattern, (key) => this.inspect(key));
    } catch (error) {
      throw toLockError(error);
    }
  }

  async forceRelease(key: string): Promise<boolean> {
    const { layout, holds } = await this.#holds(key);
    return holds.length > 0 && (await this.#run(forceReleaseScript, key, { holds }, layout)) > 0;
  }

  async revoke(key: string, fencingToken: FencingToken): Promise<void> {
    const { layout, holds } = await this.#holds(key, fencingToken);
    for (const hold of holds) await this.#run(revokeScript, key, hold, layout);
  }

  async evict(key: string, fencingToken: FencingToken): Promise<void> {
    const { layout, holds } = await this.#holds(key, fencingToken);
    if (holds.length > 0) await this.#run(forceReleaseScript, key, { holds }, layout);
  }

  diagnose(): Promise<readonly Finding[]> {
    return diagnoseServers(this.#deployment.connections);
  }

  async connect(): Promise<void> {
    await keepProcessAlive(this.#deployment.connections.ready(monotonicNow() + defaultBackendTimeout));
  }

  async close(): Promise<void> {
    this.#deployment.close();
  }

  /** Resolves with the holds of a key; with a token, only with that one. Rejects if another library holds the lock. */
  async #holds(
    key: string,
    token?: FencingToken,
  ): Promise<{ readonly layout: Layout; readonly holds: readonly HoldName[] }> {
    const { layout, inspection } = await this.#inspect(key);
    const holds = holdNamesOf(layout, inspection);
    if (holds === "foreign") throw this.#foreignError(key);
    return { layout, holds: holds.filter(({ fence }) => token === undefined || BigInt(fence) === token) };
  }

  /** Resolves with the lock and its queue, as the layout shows them in which the lock is held. */
  async #inspect(key: string): Promise<{ readonly layout: Layout; readonly inspection: Inspection }> {
    const asked = this.#deployment.layout;
    const inspection = await this.#run(inspectScript, key, undefined, asked);
    // For want of rights it was another one.
    const present = this.#deployment.layout;
    const layout = present.neighbour === undefined ? present : asked;
    const { neighbour } = layout;
    if (neighbour === undefined || !inspection.value.startsWith(neighbour.mark)) return { layout, inspection };
    return { layout: neighbour, inspection: await this.#run(inspectScript, key, undefined, neighbour) };
  }

  async #run<Args, Reply>(script: Script<Args, Reply>, key: string, args: Args, layout: Layout): Promise<Reply> {
    const { connections, settings } = this.#deployment;
    const keys = lockKeysOf(settings.namespace + checkKey(key), layout);
    try {
      return await keepProcessAlive(connections.run(script, keys, args, monotonicNow() + defaultBackendTimeout));
    } catch (error) {
      if (await this.#deployment.lacksNewRights(error, layout, keys.lock))
        return this.#run(script, key, args, this.#deployment.layout);
      throw scriptError(error, keys, { key });
    }
  }

  /** The value is left out: another library proves its hold by it. */
  #foreignError(key: string): LockBackendError {
    const name = JSON.stringify(this.#deployment.settings.namespace + key);
    const message = `"${key}" is held by something else than this layout of dlock: the redis key ${name} has a value that forceRelease() does not delete`;
    return new LockBackendError(message, { key, noEffect: true });
  }
}
