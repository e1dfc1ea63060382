import { Connection } from "./connection.js";
import type { DriverClient, DriverWatch, ServerConnection } from "./driver.js";
import type { ServerName } from "./server-name.js";
import type { OpenConnection } from "./single-connection.js";

/** One server, or the primary that Sentinel names. */
export class ServerClient extends Connection implements DriverClient {
  readonly isCluster = false;
  readonly slotOwners = "";
  readonly #watch: DriverWatch;
  readonly #distrust: () => void;

  /** `distrust` is called when the server may be no primary: the next `open` should ask somebody else for it. */
  constructor(address: string, open: OpenConnection, watch: DriverWatch, distrust: () => void = () => {}) {
    super(address, open, { failed: (error) => watch.failed(error), demoted: distrust });
    this.#watch = watch;
    this.#distrust = distrust;
  }

  override async connect(): Promise<void> {
    try {
      await super.connect();
    } catch (error) {
      // Not every reason is one of the connection: the sentinels or a password may be out of reach.
      this.#watch.failed(error);
      throw error;
    }
  }

  async disconnect(): Promise<void> {
    this.#distrust();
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
