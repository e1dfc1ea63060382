import { monotonicNow } from "@dlock/core/adapter";
import type { BoundStatement } from "../../families/contract/database.js";
import type { Connector, OpenConnection } from "../connector.js";

/** Opening and warming up a connection may each take this long, even if the caller's deadline is earlier. */
const openTimeoutMs = 5_000;

interface OpenerListener {
  onOpenFailed(error: unknown): void;
  /** Receives the errors of the warm-up statements, which no caller sees. */
  onWarmUpFailed(error: unknown): void;
  /** The connection can no longer be used. */
  onLost(opened: OpenConnection): void;
  /** A lost connection has stopped counting, so there is room for another. */
  onClosed(): void;
}

/** Opens a pool's connections, warms them up, and counts them until they are closed. */
export class ConnectionOpener {
  /** No-op statements that each connection to a pooler runs once, if its driver prepares a statement on first use. */
  warmUpStatements: readonly BoundStatement[] | undefined;
  readonly #connector: Connector;
  readonly #listener: OpenerListener;
  readonly #warmUps = new WeakMap<OpenConnection, Promise<unknown>>();
  #openCount = 0;
  #openingCount = 0;

  constructor(connector: Connector, listener: OpenerListener) {
    this.#connector = connector;
    this.#listener = listener;
  }

  get openCount(): number {
    return this.#openCount;
  }

  get openingCount(): number {
    return this.#openingCount;
  }

  async open(deadline: number): Promise<OpenConnection> {
    this.#openingCount += 1;
    try {
      const opened = await this.#connector.open(Math.max(deadline, monotonicNow() + openTimeoutMs));
      void this.warmUp(opened);
      opened.connection.onLost(() => this.#discard(opened));
      this.#openingCount -= 1;
      this.#openCount += 1;
      return opened;
    } catch (error) {
      this.#openingCount -= 1;
      this.#listener.onOpenFailed(error);
      throw error;
    }
  }

  /** Starts the connection's warm-up unless it has had one. The result resolves when that is over. */
  warmUp(opened: OpenConnection): Promise<unknown> | undefined {
    // A direct session needs no warm-up. It prepares only a statement that it runs many times a second, so the extra
    // round trip is then a short one.
    if (opened.isDirect) return undefined;
    if (this.warmUpStatements !== undefined && !this.#warmUps.has(opened)) {
      const deadline = monotonicNow() + openTimeoutMs;
      const runs = this.warmUpStatements.map((statement) =>
        opened.connection.runAll([statement], deadline).catch((error: unknown) => this.#listener.onWarmUpFailed(error)),
      );
      this.#warmUps.set(opened, Promise.all(runs));
    }
    return this.#warmUps.get(opened);
  }

  #discard(opened: OpenConnection): void {
    this.#listener.onLost(opened);
    // The connection counts against the server's limit until the server knows that it is closed.
    void opened.connection.destroy().then(() => {
      this.#openCount -= 1;
      this.#listener.onClosed();
    });
  }
}
