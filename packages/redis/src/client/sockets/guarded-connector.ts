import { withSafeIdentityCheck } from "@dlock/core/tls";
import type { AbstractConnector, RedisOptions as DriverOptions } from "ioredis";
import { rethrowsInTicks } from "./catch-in-ticks.js";
import { guardSocket, type SocketObserver } from "./guarded-socket.js";
import { type ConnectorOptions, ServerConnector } from "./server-connector.js";

/** The type of the ioredis option `Connector`: the class that opens sockets. */
export type Connector = NonNullable<DriverOptions["Connector"]>;

type ConnectorClass = new (options: ConnectorOptions) => Pick<AbstractConnector, "connect" | "disconnect">;

/**
 * Returns a connector class whose sockets go through `guardSocket`. `Base` is the custom connector of the application's
 * client, if it has one.
 *
 * ioredis only listens for a socket's first error. A socket that is closed during the handshake emits two, and without
 * our listener the second would crash the process.
 */
export function guardedConnector(
  observer: SocketObserver,
  getClient: () => object,
  Base: unknown = ServerConnector,
): Connector {
  const Guarded = class extends (Base as ConnectorClass) {
    constructor(original: ConnectorOptions) {
      const options = original.tls ? { ...original, tls: withSafeIdentityCheck(original.tls) } : original;
      super(options);
      const connect = this.connect.bind(this);
      // An overriding method would not work if the application's connector defines `connect` as a field.
      this.connect = async (emit) => guardSocket(await connect(emit), options, observer, rethrowsInTicks(getClient()));
    }
  };
  return Guarded as unknown as Connector;
}
