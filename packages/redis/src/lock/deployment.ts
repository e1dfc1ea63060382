import { monotonicNow } from "@dlock/core/adapter";
import { CommandConnections } from "../client/command-connections.js";
import type { Script } from "../client/driver/script.js";
import { ReplicatedCommands, type ReplicatedReply } from "../client/replicated-commands.js";
import { warnOfEviction } from "../client/server-findings.js";
import type { ConnectionSource } from "../client/driver/driver.js";
import type { ServerName } from "../client/driver/server-name.js";
import { isNotPermitted, wasStoppedMidway } from "../client/errors/error-reply.js";
import { type LockKeys, lockKeysOf } from "../client/keys/lock-keys.js";
import { markOf, newProcessName } from "./names/claim-name.js";
import { firstLayout, firstLayoutAlone, type Layout, presentLayout } from "../client/keys/layout.js";
import { Channel } from "./notifications/channel.js";
import { inspectScript } from "./scripts/inspect.js";
import type { ClaimScripts } from "./scripts/claim-scripts.js";
import type { TryReply } from "./scripts/try-reply.js";
import type { TryArgs } from "./scripts/try.js";
import { Renewals } from "./renewals.js";
import { checkNamespace, type Settings } from "../config/redis-options.js";

/** ms until a server that still refuses us is named again. */
const refusalPause = 3_600_000;

/** ms for which a process of the first release is expected to come again. */
const memoryOfFirst = 60_000;

/** ms for which claims that wait keep in mind that nobody notifies them, at least. */
const shortestSilence = 60_000;

const formerRights =
  "the redis user has only the rights that the first release of dlock needs, so this process keeps its locks as that release does; " +
  "grant those of this release: ACL SETUSER … ~{*}?dlock:* &dlock2.* +type";

/** The claim holds the lock at the primary, but too few replicas have acknowledged it. */
export interface Unacknowledged {
  readonly outcome: "unacknowledged";
  readonly fence: string;
  /** What the server said if it does not let this user ask the replicas. */
  readonly refusal: unknown;
}

/** One Redis server, a Sentinel group or a cluster, as one process talks to it. */
export class Deployment<Scripts extends ClaimScripts = ClaimScripts> {
  readonly scripts: Scripts;
  readonly connections: CommandConnections;
  readonly renewals: Renewals;
  readonly settings: Settings;
  /** Behind the mark of a layout, it starts every claim name of this process, and is the name of its channel. */
  readonly process: string = newProcessName();
  #layout: Layout;
  /** Monotonic ms. */
  #besideFirstUntil = 0;
  readonly #channels = new Map<Layout, Channel>();
  readonly #replicated: ReplicatedCommands | undefined;
  /** The marks of the layouts in which scripts of this process may publish: each has channels of its own. */
  readonly #mayPublish = new Set<string>();
  /** Codes of the notices that were emitted. */
  readonly #noticed = new Set<string>();
  /** Monotonic ms at which a refusal was told last, by the node of a cluster; others have no name. */
  readonly #refusals = new Map<string, number>();

  /** `layout`: that in which claims begin. */
  constructor(source: ConnectionSource, settings: Settings, layout: Layout, scriptsFor: (sharded: boolean) => Scripts) {
    this.#layout = layout;
    this.settings = { ...settings, namespace: checkNamespace(source.keyPrefix + settings.namespace, "keyPrefix") };
    const history = { connected: false };
    this.connections = new CommandConnections(source, history, {
      connected: (isFirst) => {
        this.#refusals.delete("");
        // The user of a new connection may have other rights.
        this.#mayPublish.clear();
        if (isFirst) {
          warnOfEviction(this.connections.primaries(), (message) => settings.emit({ code: "EVICTION", message }));
        }
      },
      serversChanged: () => this.#channels.forEach((channel) => channel.serversChanged()),
      refused: (message, server) => this.#refused(message, server),
    });
    this.scripts = scriptsFor(this.connections.isSharded);
    this.renewals = new Renewals(this.connections, this.scripts);
    if (settings.replicas > 0) {
      this.#replicated = new ReplicatedCommands(new CommandConnections(source, history), settings);
    }
  }

  /**
   * The layout in which claims begin. For a while after a process of the first release was met, that is its layout: its readers can join those of
   * their own layout only.
   */
  get layout(): Layout {
    return monotonicNow() < this.#besideFirstUntil ? firstLayout : this.#layout;
  }

  /** A claim had to go to this layout. */
  wentTo(layout: Layout): void {
    this.#besideFirstUntil = layout === firstLayout ? monotonicNow() + memoryOfFirst : 0;
  }

  /** True once the channel of this layout was opened, or could not be. */
  hasOpenedChannel(layout: Layout): boolean {
    return this.#channels.get(layout)?.attempted === true;
  }

  /** Returns the channel on which claims hear from processes that use this layout. */
  channelIn(layout: Layout): Channel {
    const known = this.#channels.get(layout);
    if (known !== undefined) return known;
    const warn = (message: string) => this.notice("NO_CHANNEL", message);
    const channel = new Channel(layout.mark + this.process, this.connections, warn);
    this.#channels.set(layout, channel);
    return channel;
  }

  /**
   * Resolves with true if a claim was refused for want of rights that the first release did not need. From then on, claims begin in the layout of
   * that release.
   */
  async lacksNewRights(error: unknown, layout: Layout, lock: string): Promise<boolean> {
    if (layout !== presentLayout || !isNotPermitted(error) || wasStoppedMidway(error)) return false;
    if (this.#layout === firstLayoutAlone) return true;
    try {
      await this.connections.run(inspectScript, lockKeysOf(lock, firstLayoutAlone), undefined, monotonicNow() + 1_000);
    } catch {
      return false;
    }
    this.#layout = firstLayoutAlone;
    this.notice("FORMER_RIGHTS", formerRights);
    return true;
  }

  /**
   * Runs the script `try`. Where replicas are asked for, it runs on a connection of its own, because WAIT blocks all later commands of a
   * connection. Rejects with the driver's error.
   */
  tryAcquire(keys: LockKeys, args: TryArgs, deadline: number): Promise<TryReply | Unacknowledged> {
    this.testPublishing(keys, args.claimName, args.ttl);
    if (this.#replicated === undefined) return this.connections.run(this.scripts.try, keys, args, deadline);
    return this.#replicated
      .run(this.scripts.try, keys, args, deadline)
      .then(({ reply, acknowledged, refusal }) =>
        acknowledged || reply.outcome !== "held" ? reply : { ...reply, outcome: "unacknowledged", refusal },
      );
  }

  /**
   * A claim is about to hold a lock for `ttl` ms. While it is not certain that its scripts may publish, a test goes ahead of the request: it tells
   * those who wait that they have to ask by themselves. So they also learn when the right was granted.
   */
  testPublishing(keys: LockKeys, claimName: string, ttl: number): void {
    const [mark, script] = [markOf(claimName), this.scripts.testPublishing];
    if (script === undefined || this.#mayPublish.has(mark)) return;
    const args = { claimName, period: Math.max(ttl, shortestSilence) };
    this.connections.run(script, keys, args, monotonicNow() + 1_000).then(
      (reason) => (reason === "" ? this.#mayPublish.add(mark) : this.silent(reason)),
      // The request behind it fails too, and says why.
      () => {},
    );
  }

  /** Runs a script, and waits for the replicas if the option `replicas` is set. Rejects with the driver's error. */
  async runReplicated<Args, Reply>(
    script: Script<Args, Reply>,
    keys: LockKeys,
    args: Args,
    deadline: number,
  ): Promise<ReplicatedReply<Reply>> {
    if (this.#replicated !== undefined) return this.#replicated.run(script, keys, args, deadline);
    return { reply: await this.connections.run(script, keys, args, deadline), acknowledged: true };
  }

  /** Emits a notice, once for each code. */
  notice(code: string, message: string, key?: string): void {
    if (this.#noticed.has(code)) return;
    this.#noticed.add(code);
    this.settings.emit({ code, message, key });
  }

  /** Nobody notifies claims that wait. `reason`: as the script `test-publishing` replied, perhaps to another process. */
  silent(reason: string): void {
    const [channels = ""] = reason.split(" ", 1);
    const said = reason.slice(channels.length + 1);
    const message = `scripts of a process that takes locks here may not publish, so waiting claims poll: ${said}; if a right is missing, grant it: ACL SETUSER … +publish ${channels}`;
    this.notice("NO_CHANNEL", message);
  }

  /** A server may refuse us again long after it was mended. */
  #refused(message: string, server: ServerName): void {
    const now = monotonicNow();
    if (now - (this.#refusals.get(server) ?? Number.NEGATIVE_INFINITY) < refusalPause) return;
    this.#refusals.set(server, now);
    this.settings.emit({ code: "REFUSED", message });
  }

  close(): void {
    for (const channel of this.#channels.values()) channel.close();
    this.connections.close();
    this.#replicated?.close();
  }
}
