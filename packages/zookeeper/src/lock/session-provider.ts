import type { FencingToken, Finding, Guarantees, LockProvider, LockStatus } from "@dlock/core";
import {
  checkKey,
  checkRequest,
  type ClaimRequest,
  defaultBackendTimeout,
  type InspectOptions,
  keepProcessAlive,
  type ProviderCloseOptions,
  listLocks,
  monotonicNow,
  Notices,
} from "@dlock/core/adapter";
import { resolveChroot } from "../config/chroot.js";
import { checkOptions, type ZooKeeperOptions } from "../config/options.js";
import type { EnsembleAddress } from "../config/url.js";
import { Deployment } from "./namespace/deployment.js";
import { QueueInspector } from "./queue/queue-inspector.js";
import { toLockError } from "../client/lock-error.js";
import { retryOnConnectionLoss } from "../client/retry-on-connection-loss.js";
import type { Session } from "../client/session.js";
import { diagnoseEnsemble } from "./ensemble-findings.js";
import { removeOrphanedNodes } from "./orphaned-nodes.js";
import { ZooKeeperClaim } from "./zookeeper-claim.js";

const maxInFlight = 256;
/**
 * One request may be in flight for each 32 ms of the session timeout. A slow ensemble needs 8 ms for each request, so a
 * heartbeat behind all of them waits a quarter of the timeout.
 */
const sessionMsPerRequest = 32;

/**
 * Creates the provider for the locks under the address's chroot. Throws a `LockConfigError` if an option is invalid.
 * `client` is set if the address was read from the application's client.
 */
export function openProvider(
  address: EnsembleAddress,
  options: ZooKeeperOptions,
  client?: { readonly sessionTimeout: number },
  notices: Notices = new Notices(),
): SessionProvider {
  const settings = checkOptions(options, address, notices.emit, client?.sessionTimeout);
  const chroot = resolveChroot(address.chroot, options.chroot, client !== undefined);
  const deployment = new Deployment(address, chroot, settings, (session) => {
    void removeOrphanedNodes(session);
  });
  return notices.attachTo(new SessionProvider(address, deployment));
}

/** Provides the locks under one chroot. All its claims share a pool of sessions. */
class SessionProvider implements LockProvider {
  readonly guarantees: Guarantees;
  readonly #address: EnsembleAddress;
  readonly #deployment: Deployment;
  readonly #inspector: QueueInspector;

  constructor(address: EnsembleAddress, deployment: Deployment) {
    this.#address = address;
    this.#deployment = deployment;
    this.#inspector = new QueueInspector(deployment.namespace.tokenOffset);
    this.guarantees = {
      exclusion: "consensus",
      failover: "keeps",
      fencing: "unless-data-and-clock-lost",
      alive: "session",
      order: deployment.settings.order,
      waiting: "push",
      // With `order: "none"`, all claims race to create the same node, so a lock can have only one holder.
      modes: deployment.settings.order === "none" ? ["exclusive"] : ["exclusive", "shared", "semaphore"],
    };
  }

  /** Requests are pipelined, but the server writes each one to its log, and heartbeats wait behind all of them. */
  maxInFlightFor(): number {
    const { sessions, settings } = this.#deployment;
    const timeoutMs = sessions.live?.timeoutMs ?? settings.sessionTimeout;
    return Math.min(maxInFlight, Math.ceil(timeoutMs / sessionMsPerRequest));
  }

  claim(request: ClaimRequest): ZooKeeperClaim {
    checkRequest(this.guarantees, request);
    return new ZooKeeperClaim(this.#deployment, request);
  }

  inspect(key: string, options?: InspectOptions): Promise<LockStatus> {
    return this.#withLock(key, (session, lockPath) => {
      const read = async () => ({ key, ...(await this.#inspector.inspect(session, lockPath, options)) });
      return retryOnConnectionLoss(session, read, monotonicNow() + defaultBackendTimeout);
    });
  }

  async *list(pattern: string): AsyncGenerator<LockStatus, void> {
    yield* listLocks(this.#keys(), pattern, (key) => this.inspect(key));
  }

  forceRelease(key: string): Promise<boolean> {
    return this.#withLock(key, (session, lockPath) => this.#inspector.removeHolders(session, lockPath));
  }

  revoke(key: string, fencingToken: FencingToken): Promise<void> {
    return this.#withLock(key, (session, lockPath) => this.#inspector.revoke(session, lockPath, fencingToken));
  }

  evict(key: string, fencingToken: FencingToken): Promise<void> {
    return this.#withLock(key, (session, lockPath) => this.#inspector.evict(session, lockPath, fencingToken));
  }

  diagnose(): Promise<readonly Finding[]> {
    return keepProcessAlive(diagnoseEnsemble(this.#address, this.#deployment.chroot, this.list("*")));
  }

  async connect(): Promise<void> {
    await this.#withSession(async () => {});
  }

  close(options?: ProviderCloseOptions): Promise<void> {
    return keepProcessAlive(this.#deployment.close(options?.signal));
  }

  /** Yields a single page, because ZooKeeper lists all children in one reply. */
  async *#keys(): AsyncGenerator<readonly string[], void> {
    yield await this.#withSession((session) => this.#deployment.namespace.keys(session));
  }

  async #withLock<Value>(key: string, work: (session: Session, lockPath: string) => Promise<Value>): Promise<Value> {
    const lockPath = this.#deployment.namespace.lockPath(checkKey(key));
    return this.#withSession((session) => work(session, lockPath), key);
  }

  async #withSession<Value>(work: (session: Session) => Promise<Value>, key?: string): Promise<Value> {
    try {
      return await keepProcessAlive(this.#deployment.sessions.ready(monotonicNow() + defaultBackendTimeout).then(work));
    } catch (error) {
      throw toLockError(error, key);
    }
  }
}
