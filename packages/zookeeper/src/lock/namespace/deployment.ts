import type { Signal } from "@dlock/core";
import type { Settings } from "../../config/options.js";
import type { EnsembleAddress } from "../../config/url.js";
import type { Session } from "../../client/session.js";
import { SessionPool } from "../../client/session-pool.js";
import { SharedSession } from "../../client/shared-session.js";
import { ContainerSweeper } from "./container-sweeper.js";
import { Namespace } from "./namespace.js";

/** Everything that the claims of one provider share: the sessions, the namespace, the sweeper and the settings. */
export class Deployment {
  readonly chroot: string;
  readonly namespace: Namespace;
  readonly sessions: SessionPool;
  readonly settings: Settings;
  readonly sweeper: ContainerSweeper;
  readonly #reported = new Set<string>();

  /** `onReconnect` is passed to each `SharedSession`. */
  constructor(
    { servers, auth, tls }: EnsembleAddress,
    chroot: string,
    settings: Settings,
    onReconnect: (session: Session) => void,
  ) {
    this.chroot = chroot;
    this.settings = settings;
    this.sweeper = new ContainerSweeper(() => this.sessions.live);
    this.namespace = new Namespace(chroot, settings, this.sweeper, (code, message) => this.notice(code, message));
    const { sessionTimeout: timeoutMs, tickTime, sasl, emit } = settings;
    const options = { servers, auth, sasl, tls, timeoutMs, tickTime };
    this.sessions = new SessionPool(() => new SharedSession(options, emit, onReconnect));
  }

  /** Closes the sessions. Never rejects. */
  close(signal?: Signal): Promise<void> {
    return this.sessions.close(() => this.sweeper.close(), signal);
  }

  /** Emits a notice, at most once for each `subject`. */
  notice(code: string, message: string, key?: string, subject: string = code): void {
    if (this.#reported.has(subject)) return;
    this.#reported.add(subject);
    this.settings.emit({ code, message, key });
  }
}
