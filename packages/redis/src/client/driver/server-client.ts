import { Connection } from "./connection.js";
import type { DriverClient, DriverObserver, ServerConnection } from "./driver.js";
import type { ServerName } from "./server-name.js";
import type { OpenConnection } from "./single-connection.js";

/** What a client needs of the sentinels that lead it to its primary. */
interface Sentinels {
  readonly isPaused: boolean;
  rotate(): void;
  close(): void;
}

/** The client for a standalone server, or for the primary behind Sentinel. */
export class ServerClient extends Connection implements DriverClient {
  readonly isCluster = false;
  readonly slotOwners = "";
  readonly #observer: DriverObserver;
  readonly #sentinels: Sentinels | undefined;

  constructor(address: string, open: OpenConnection, observer: DriverObserver, sentinels?: Sentinels) {
    const demoted = (): void => {
      sentinels?.rotate();
      observer.demoted();
    };
    super(address, open, { failed: (error) => observer.failed(error), demoted });
    this.#observer = observer;
    this.#sentinels = sentinels;
  }

  get isFailingOver(): boolean | undefined {
    return this.#sentinels?.isPaused;
  }

  override async connect(): Promise<void> {
    try {
      await super.connect();
    } catch (error) {
      // The connection only reports its own errors, but finding the primary or reading the password can fail too.
      this.#observer.failed(error);
      throw error;
    }
  }

  async disconnect(): Promise<void> {
    this.#sentinels?.rotate();
    this.end();
  }

  close(): void {
    this.#sentinels?.close();
    this.end();
  }

  serverOf(): ServerName {
    return "";
  }

  primaries(): readonly ServerConnection[] {
    return [this];
  }

  refresh(): void {}
}
