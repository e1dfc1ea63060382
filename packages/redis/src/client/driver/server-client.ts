import { Connection } from "./connection.js";
import type { DriverClient, DriverObserver, ServerConnection } from "./driver.js";
import type { ServerName } from "./server-name.js";
import type { OpenConnection } from "./single-connection.js";

/** The client for a standalone server, or for the primary behind Sentinel. */
export class ServerClient extends Connection implements DriverClient {
  readonly isCluster = false;
  readonly slotOwners = "";
  readonly #observer: DriverObserver;
  readonly #onSuspectPrimary: () => void;

  /**
   * `onSuspectPrimary` is called when the server may no longer be the primary, so that the next `open` can query a
   * different sentinel.
   */
  constructor(
    address: string,
    open: OpenConnection,
    observer: DriverObserver,
    onSuspectPrimary: () => void = () => {},
  ) {
    super(address, open, { failed: (error) => observer.failed(error), demoted: onSuspectPrimary });
    this.#observer = observer;
    this.#onSuspectPrimary = onSuspectPrimary;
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
    this.#onSuspectPrimary();
    this.end();
  }

  close(): void {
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
