import { delay } from "@dlock/core/adapter";
import type { DatabaseSource } from "./database-source.js";
import { IdleProbe, type Ping } from "./idle-probe.js";

const reopenDelayMs = 1_000;

/**
 * The open connections that only renewals use. They need a client of their own, because the driver gives a free
 * connection to any request, and makes the next one wait for the handshake of a new connection.
 */
export class RenewalPool {
  readonly source: DatabaseSource;
  readonly idleProbe: IdleProbe;
  readonly #ping: Ping;
  #state: "closed" | "opening" | "open" = "closed";

  /** `ping` must use `source`. */
  constructor(source: DatabaseSource, ping: Ping) {
    this.source = source;
    this.#ping = ping;
    this.idleProbe = new IdleProbe(ping);
  }

  /** While this is false, renewals share the other pool. The server may, for example, accept no further connection. */
  get isOpen(): boolean {
    return this.#state === "open";
  }

  /** Opens or probes the connections in the background, so that they work by the time that a renewal is due. */
  prepare(): void {
    if (this.#state === "open") return this.idleProbe.probeIfIdle();
    if (this.#state === "opening") return;
    this.#state = "opening";
    void this.#open();
  }

  /** Makes the retry of a failed renewal use the other pool, whose connections may still work. */
  recordFailure(): void {
    if (this.#state === "open") this.#state = "closed";
  }

  async #open(): Promise<void> {
    try {
      await this.idleProbe.beforeRequest();
      await this.#ping({});
      this.#state = "open";
    } catch {
      // No caller needs this error. The requests on the other pool report an outage.
      await delay(reopenDelayMs, { background: true });
      this.#state = "closed";
    }
  }
}
