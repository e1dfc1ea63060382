import type { Duplex } from "node:stream";

type ConnectionClass = new (socket: Duplex, options: unknown) => object;

/**
 * Tracks the sockets of dlock's own clients. The driver's `close()` misses those that are in their handshake, which an
 * unresponsive server would let keep the process alive for 30 seconds.
 */
export class DriverSockets {
  readonly #open = new Set<Duplex>();
  #client: { topology?: { close(): unknown } | undefined } | undefined;
  #isDestroyed = false;

  setClient(client: object): void {
    this.#client = client;
  }

  /** Returns the client options that report each new socket. The driver has only an internal option for this. */
  clientOptions(load: ((name: string) => unknown) | undefined): object {
    const track = (socket: Duplex): void => this.#track(socket);
    try {
      const driver = load?.("mongodb/lib/cmap/connection.js") as { readonly Connection: ConnectionClass };
      class TrackedConnection extends driver.Connection {
        constructor(socket: Duplex, options: unknown) {
          super(socket, options);
          track(socket);
        }
      }
      return { connectionType: TrackedConnection };
    } catch {
      // A driver with another layout still works, and closes such sockets after its own timeout.
      return {};
    }
  }

  /** Destroys all current and future sockets. */
  destroy(): void {
    this.#isDestroyed = true;
    this.#stopMonitors();
    for (const socket of this.#open) socket.destroy();
  }

  /** A client that is still ending its sessions would reconnect, and keep the process alive. */
  #stopMonitors(): void {
    const client = this.#client;
    const topology = client?.topology;
    if (client === undefined || topology === undefined) return;
    try {
      // The client's `close` also takes its topology away before it closes it, so only one of the two calls does.
      client.topology = undefined;
      topology.close();
    } catch {
      // The method is internal, so it may fail.
    }
  }

  #track(socket: Duplex): void {
    this.#open.add(socket);
    socket.once("close", () => this.#open.delete(socket));
    if (this.#isDestroyed) socket.destroy();
  }
}
