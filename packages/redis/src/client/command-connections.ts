import { LockBackendError, LockConfigError } from "@dlock/core";
import {
  type Connectable,
  ConnectBackoff,
  isRetryable,
  monotonicNow,
  type ServerClock,
  withDeadline,
} from "@dlock/core/adapter";
import type { ConnectionSource, DriverClient, ServerConnection } from "./driver/driver.js";
import type { ServerName } from "./driver/server-name.js";
import { errorCodeOf, isErrorReply, isUnknownScript } from "./errors/error-reply.js";
import { noAnswerError, notConnectedError, toLockError } from "./errors/lock-error.js";
import { isOutOfDate } from "./errors/tls-error.js";
import { wrongServerError } from "./errors/wrong-server.js";
import type { LockKeys } from "./keys/lock-keys.js";
import type { Script } from "./driver/script.js";
import { ClusterNodes } from "./cluster-nodes.js";
import { ClusterTopology } from "./cluster-topology.js";
import { ConnectDiagnosis, type ConnectionHistory } from "./connect-diagnosis.js";
import { setUpConnection } from "./connection-setup.js";
import { KnownScripts } from "./known-scripts.js";
import { ServerClocks } from "./server-clocks.js";

/** ms between two requests for the slots of a cluster, if commands fail for want of a connection. */
const refreshPause = 250;

interface ReadyOptions {
  /** Returns true for a failed attempt after which the call goes on waiting. Default: none is tolerated. */
  readonly toleratesFailure?: (error: unknown) => boolean;
  /** True if the call does not keep the process alive. Default: false. */
  readonly background?: boolean;
}

/** Hears what happens to the connections. Its methods must not throw. */
interface ConnectionsListener {
  /** Called after every connect. `isFirst`: there was none before. */
  connected(isFirst: boolean): void;
  /** The servers may be others than before. */
  serversChanged(): void;
  /** A server refuses the connection because the configuration is wrong. */
  refused(message: string, server: ServerName): void;
}

/** Connections for commands to one deployment. They are made when a call needs them. */
export class CommandConnections implements Connectable {
  /** Monotonic ms of the last attempt to connect; 0: there was none. */
  triedAt = 0;
  readonly topology: ClusterTopology;
  /** true: the present attempt to connect has named a server that refused. */
  #hasNamed = false;
  readonly #client: DriverClient;
  readonly #database: number;
  readonly #clocks = new ServerClocks();
  readonly #diagnosis = new ConnectDiagnosis();
  readonly #nodes = new ClusterNodes(
    this.#clocks,
    (error) => this.#diagnosis.failed(error),
    (server) => this.primaryAt(server)?.connected === true,
  );
  readonly #scripts = new KnownScripts();
  readonly #backoff: ConnectBackoff;
  readonly #history: ConnectionHistory;
  readonly #listener: ConnectionsListener | undefined;
  #connecting: Promise<void> | undefined;
  /** Monotonic ms. */
  #refreshedAt = Number.NEGATIVE_INFINITY;
  #closed = false;

  /** `history` is shared by all connections to the same servers. */
  constructor(source: ConnectionSource, history: ConnectionHistory, listener?: ConnectionsListener) {
    this.#listener = listener;
    this.#history = history;
    this.#database = source.database;
    this.#backoff = ConnectBackoff.to(source.address);
    this.#client = source.open({
      failed: (error) => this.#diagnosis.failed(error),
      hungUp: (peer, tls) => this.#diagnosis.hungUp(peer, tls),
      nodeFailed: (error, server) => this.#nodeFailed(error, server),
      nodeFound: (node) => void this.#nodes.connect(node),
      serversChanged: () => listener?.serversChanged(),
    });
    this.topology = new ClusterTopology(this.#client);
  }

  get closed(): boolean {
    return this.#closed;
  }

  /**
   * Resolves when connected. Rejects with the error of the first failed attempt that is not tolerated, or, at `deadline` (monotonic ms), with
   * that of the last attempt.
   */
  async ready(
    deadline: number,
    { toleratesFailure = () => false, background = false }: ReadyOptions = {},
  ): Promise<void> {
    let reason: unknown;
    while (!this.#usable) {
      if (this.#closed) throw new LockBackendError("the provider is closed", { noEffect: true });
      this.#connecting ??= this.#backoff.connect(this).finally(() => (this.#connecting = undefined));
      const connecting = this.#connecting;
      try {
        await withDeadline(() => connecting, deadline, noAnswerError, { background });
      } catch (error) {
        if (monotonicNow() >= deadline) throw reason ?? error;
        if (!isRetryable(error) || !toleratesFailure(error)) throw error;
        reason = error;
      }
    }
  }

  /** True if keys of different hash slots are on different servers. */
  get isSharded(): boolean {
    return this.#client.isCluster;
  }

  /** True if a script can be sent without a wait. */
  isReady(slot: number): boolean {
    return this.#usable && (!this.isSharded || this.#nodes.isReady(this.serverOf(slot)));
  }

  /** Resolves with the decoded reply of the script. Connects before, until `deadline` (monotonic ms). Rejects with the driver's error. */
  run<Args, Reply>(script: Script<Args, Reply>, keys: LockKeys, args: Args, deadline: number): Promise<Reply> {
    return this.isReady(keys.slot) ? this.#send(script, keys, args) : this.#connectAndRun(script, keys, args, deadline);
  }

  async #connectAndRun<Args, Reply>(
    script: Script<Args, Reply>,
    keys: LockKeys,
    args: Args,
    deadline: number,
  ): Promise<Reply> {
    await this.ready(deadline);
    await this.#nodes.settled(this.serverOf(keys.slot));
    // By now the slot may belong to another node.
    this.#nodes.check(this.serverOf(keys.slot));
    return this.#send(script, keys, args);
  }

  #send<Args, Reply>(script: Script<Args, Reply>, keys: LockKeys, args: Args): Promise<Reply> {
    this.checkUsable();
    const call = script.call(keys, args);
    const server = this.serverOf(keys.slot);
    const mark = this.#scripts.sending(server, script);
    return this.#client.run(call, mark === undefined).then(
      (raw) => script.decode(raw, args),
      (error: unknown) => {
        if (mark === undefined || !isUnknownScript(error)) throw this.explain(error);
        this.#scripts.lost(server, script, mark);
        return this.#send(script, keys, args);
      },
    );
  }

  /** Returns the error to reject with, where the driver rejected with `error`. */
  explain(error: unknown): unknown {
    // So answers a primary that was cut off from the others, which may have chosen another one.
    if (!isErrorReply(error) || errorCodeOf(error) === "CLUSTERDOWN") this.refreshSometimes();
    // On a connection that worked, anything but an error reply is damage on the way.
    return this.#client.isCluster || !isErrorReply(error) ? error : (wrongServerError(error) ?? error);
  }

  /** Call it before a command about locks. Throws `LockBackendError` while the connection may be in another database. */
  checkUsable(): void {
    if (!this.#usable) throw notConnectedError();
  }

  get #usable(): boolean {
    return this.#client.connected && this.#connecting === undefined && !this.#closed;
  }

  serverOf(slot: number): ServerName {
    return this.#client.serverOf(slot);
  }

  /** Returns the clock of the server that has the slot at present. */
  clockOf(slot: number): ServerClock {
    return this.#clocks.of(this.serverOf(slot));
  }

  /** Returns the server's time at the monotonic time `at` (ms), in µs, or a little earlier. */
  serverTime(slot: number, at: number): string {
    return this.#clocks.timeAt(this.serverOf(slot), at);
  }

  /** Returns one connection to each primary. */
  primaries(): readonly ServerConnection[] {
    return this.#client.primaries();
  }

  /** Returns the connection to one primary; `undefined` if the cluster has no such node. */
  primaryAt(server: ServerName): ServerConnection | undefined {
    return this.primaries().find(({ address }) => !this.isSharded || address === server);
  }

  /** Makes the driver ask a cluster which node has which slots. */
  refresh(): void {
    this.#client.refresh();
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#client.close();
  }

  /** The driver makes a connection for each refresh, and each claim that waits for a node may ask for one. */
  refreshSometimes(): void {
    const now = monotonicNow();
    if (now < this.#refreshedAt + refreshPause) return;
    this.#refreshedAt = now;
    this.refresh();
  }

  #nodeFailed(error: unknown, server: ServerName): void {
    this.#diagnosis.failed(error);
    this.#nodes.failed(error, server);
    // The other nodes go on, and a call for this one may hear no more than that its connection is closed.
    const problem = toLockError(error);
    if (!(problem instanceof LockConfigError || isOutOfDate(error))) return;
    this.#hasNamed = true;
    this.#listener?.refused(`${server}: ${problem.message}`, server);
  }

  /** Makes one attempt, at once. Rejects with an error of dlock. */
  async connect(): Promise<void> {
    this.triedAt = monotonicNow();
    this.#hasNamed = false;
    this.#diagnosis.forget();
    this.#clocks.forget();
    this.#scripts.forget();
    try {
      await this.#client.connect();
      // The driver may have ended an earlier connection before it made this one.
      if (this.#closed) throw notConnectedError();
      const primaries = this.#client.primaries();
      if (this.#client.isCluster) await this.#nodes.connectAll(primaries);
      else for (const server of primaries) await setUpConnection(server, this.#database, this.#clocks.of(""));
    } catch (error) {
      await this.#client.disconnect();
      const reason = await this.#diagnosis.explain(error, this.#history);
      const refused = [reason, reason.cause].find((one) => one instanceof LockConfigError);
      if (refused && !this.#hasNamed) this.#listener?.refused(refused.message, "");
      throw reason;
    }
    const isFirst = !this.#history.connected;
    this.#history.connected = true;
    this.#listener?.connected(isFirst);
    this.#listener?.serversChanged();
  }
}
