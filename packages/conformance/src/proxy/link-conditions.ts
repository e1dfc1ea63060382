/** The direction of data: from client to server, or from server to client. */
export type Direction = "requests" | "replies";

/** The server that a proxy forwards to. */
export interface ProxyTarget {
  readonly port: number;
  readonly host: string;
  readonly options?: TcpProxyOptions | undefined;
}

/** The options of `TcpProxy.start`. */
export interface TcpProxyOptions {
  /** The port that clients connect to. Default: a free one. */
  readonly listenPort?: number | undefined;
  /**
   * The ms during which the proxy retries a server that refuses the connection; default 0. The proxy has already
   * accepted the client and can no longer refuse it.
   */
  readonly connectTimeout?: number | undefined;
  /** Changes the first data that a client sends before it is forwarded. */
  readonly rewriteGreeting?: ((first: Uint8Array) => Uint8Array) | undefined;
}

/** The current faults of a link. */
export interface LinkConditions {
  readonly frozen: Record<Direction, boolean>;
  readonly delay: Record<Direction, number>;
  dropping: boolean;
  touched: number;
  onRequest: ((data: Uint8Array, canDeliver: () => boolean) => Promise<unknown> | undefined) | undefined;
  /** The next request that matches `to` is forwarded, and the connection breaks in place of its reply. */
  answerToCut: { readonly to: RegExp; cut(): void } | undefined;
}
