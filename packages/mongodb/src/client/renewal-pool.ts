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
  readonly size: number;
  readonly idleProbe: IdleProbe;
  readonly #ping: Ping;
  readonly #onOpen: () => void;
  readonly #inFlight = new Set<Promise<unknown>>();
  #state: "closed" | "opening" | "open" = "closed";
  #hasOpened = false;
  #isRetired = false;

  /** `ping` must use `source`, which keeps `size` connections open. */
  constructor(source: DatabaseSource, size: number, ping: Ping, onOpen: () => void) {
    this.source = source;
    this.size = size;
    // A request on a retired pool would open its client again.
    this.#ping = async (options) => (this.#isRetired ? undefined : this.track(ping(options)));
    this.#onOpen = onOpen;
    this.idleProbe = new IdleProbe(this.#ping);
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

  /** Keeps `retire` from interrupting the request. */
  track<Reply>(request: Promise<Reply>): Promise<Reply> {
    this.#inFlight.add(request);
    return request.finally(() => this.#inFlight.delete(request));
  }

  /** Closes the client once its requests have settled. */
  async retire(): Promise<void> {
    this.#isRetired = true;
    await Promise.allSettled(this.#inFlight);
    await this.source.close();
    this.source.destroy?.();
  }

  async #open(): Promise<void> {
    try {
      await this.idleProbe.beforeRequest();
      // The driver fills a pool one connection after the other, but opens one for each concurrent request.
      const pings = Array.from({ length: this.#hasOpened ? 1 : this.size }, () => this.#ping({}));
      await Promise.allSettled(pings);
      await Promise.any(pings);
      this.#hasOpened = true;
      this.#state = "open";
      this.#onOpen();
    } catch {
      // No caller needs this error. The requests on the other pool report an outage.
      await delay(reopenDelayMs, { background: true });
      this.#state = "closed";
    }
  }
}
