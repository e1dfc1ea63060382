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
import type { ServerConnection } from "../client/driver/driver.js";
import { toLockError } from "../client/errors/lock-error.js";
import { diagnoseServers } from "../client/server-findings.js";
import { scriptError } from "./script-error.js";
import type { Layout } from "../client/keys/layout.js";
import { type LockKeys, lockKeysOf } from "../client/keys/lock-keys.js";
import type { HoldName } from "./scripts/force-release.js";
import { type Inspection, inspectScript } from "./scripts/inspect.js";
import type { Script } from "../client/driver/script.js";
import type { Deployment } from "./deployment.js";
import { isLockString, lockNames } from "./lock-names.js";
import { holdNamesOf, lockStatusOf } from "./lock-status.js";
import type { ClaimScripts } from "./scripts/claim-scripts.js";
import { RedisClaim } from "./redis-claim.js";

/** The holds of one lock, and the layout in which they are kept. */
export interface Holds {
  readonly layout: Layout;
  readonly holds: readonly HoldName[];
}

/** Locks of one deployment, each of which is a lease. The layout of another library replaces the protected methods that read what is stored. */
export class LeaseProvider<Scripts extends ClaimScripts = ClaimScripts> implements LockProvider {
  readonly guarantees: Guarantees;
  readonly driver: DriverName;
  protected readonly deployment: Deployment<Scripts>;
  /** Resolves with true if a Redis key that `list` has found may be a lock. */
  protected readonly isLock: (server: ServerConnection, name: string) => Promise<boolean> = isLockString;

  constructor(deployment: Deployment<Scripts>, guarantees: Guarantees, driver: DriverName) {
    this.deployment = deployment;
    this.guarantees = guarantees;
    this.driver = driver;
  }

  claim(request: ClaimRequest): LeaseClaim {
    checkRequest(this.guarantees, request);
    return new RedisClaim(this.deployment, request);
  }

  async inspect(key: string): Promise<LockStatus> {
    const { layout, inspection } = await this.#inspect(key);
    return lockStatusOf(key, layout, inspection);
  }

  async *list(pattern: string): AsyncGenerator<LockStatus, void> {
    const { connections, settings } = this.deployment;
    try {
      await this.connect();
      const names = lockNames(connections, settings.namespace, pattern, this.isLock);
      yield* listLocks(names, pattern, (key) => this.inspectListed(key));
    } catch (error) {
      throw toLockError(error);
    }
  }

  async forceRelease(key: string): Promise<boolean> {
    const { layout, holds } = await this.holdsOf(key);
    return holds.length > 0 && (await this.run(this.deployment.scripts.forceRelease, key, { holds }, layout)) > 0;
  }

  async revoke(key: string, fencingToken: FencingToken): Promise<void> {
    const { layout, holds } = await this.holdsOf(key, fencingToken);
    for (const hold of holds) await this.run(this.deployment.scripts.revoke, key, hold, layout);
  }

  async evict(key: string, fencingToken: FencingToken): Promise<void> {
    const { layout, holds } = await this.holdsOf(key, fencingToken);
    if (holds.length > 0) await this.run(this.deployment.scripts.forceRelease, key, { holds }, layout);
  }

  async diagnose(): Promise<readonly Finding[]> {
    const { connections, settings } = this.deployment;
    await this.connect();
    const isCurrent = await keepProcessAlive(connections.topology.update());
    const findings = await keepProcessAlive(diagnoseServers(connections.primaries(), settings.namespace));
    if (isCurrent) return findings;
    const message = "the nodes of the cluster disagree about the owners of slots: run redis-cli --cluster check";
    return [...findings, { check: "cluster", level: "warn", message }];
  }

  async connect(): Promise<void> {
    await keepProcessAlive(this.deployment.connections.ready(monotonicNow() + defaultBackendTimeout));
  }

  async close(): Promise<void> {
    this.deployment.close();
  }

  protected inspectListed(key: string): Promise<LockStatus> {
    return this.inspect(key);
  }

  protected keysOf(key: string, layout: Layout): LockKeys {
    return lockKeysOf(this.deployment.settings.namespace + key, layout);
  }

  /** Resolves with the holds of a key; with a token, only with that one. Rejects if another library holds the lock. */
  protected async holdsOf(key: string, token?: FencingToken): Promise<Holds> {
    const { layout, inspection } = await this.#inspect(key);
    const holds = holdNamesOf(layout, inspection);
    if (holds === "foreign") throw this.#foreignError(key);
    return { layout, holds: holds.filter(({ fence }) => token === undefined || BigInt(fence) === token) };
  }

  /** Resolves with the lock and its queue, as the layout shows them in which the lock is held. */
  async #inspect(key: string): Promise<{ readonly layout: Layout; readonly inspection: Inspection }> {
    const asked = this.deployment.layout;
    const inspection = await this.run(inspectScript, key, undefined, asked);
    // For want of rights it was another one.
    const present = this.deployment.layout;
    const layout = present.neighbour === undefined ? present : asked;
    const { neighbour } = layout;
    if (neighbour === undefined || !inspection.value.startsWith(neighbour.mark)) return { layout, inspection };
    return { layout: neighbour, inspection: await this.run(inspectScript, key, undefined, neighbour) };
  }

  /** Runs a script about a lock, without a claim. Rejects with an error of dlock. */
  protected async run<Args, Reply>(
    script: Script<Args, Reply>,
    key: string,
    args: Args,
    layout: Layout,
  ): Promise<Reply> {
    const { connections } = this.deployment;
    const keys = this.keysOf(checkKey(key), layout);
    const server = connections.serverOf(keys.slot);
    try {
      return await keepProcessAlive(connections.run(script, keys, args, monotonicNow() + defaultBackendTimeout));
    } catch (error) {
      if (await this.deployment.lacksNewRights(error, layout, keys.lock)) {
        return this.run(script, key, args, this.deployment.layout);
      }
      const failure = scriptError(error, keys, { key });
      // A primary that is gone sends no redirect to its successor.
      if (server !== "" && failure instanceof LockBackendError && failure.retryable && failure.noEffect) {
        await keepProcessAlive(connections.topology.reload());
        if (connections.serverOf(keys.slot) !== server) return this.run(script, key, args, layout);
      }
      throw failure;
    }
  }

  /** The value is left out: another library proves its hold by it. */
  #foreignError(key: string): LockBackendError {
    const name = JSON.stringify(this.deployment.settings.namespace + key);
    const message = `"${key}" is held by something else than this layout of dlock: the redis key ${name} has a value that forceRelease() does not delete`;
    return new LockBackendError(message, { key, noEffect: true });
  }
}
