import type { Direction } from "@dlock/conformance";

export type { Direction };

/** A proxied route to a server, into which a test can inject faults. A fault affects both open and new connections. */
export interface Link {
  readonly port: number;
  /** Counts the effects of faults so far: broken connections, and chunks that were held back, delayed or dropped. */
  readonly touched: number;
  /**
   * Buffers all data until `heal`, without any error. Sockets stay open, and new connections are accepted but get no
   * reply.
   */
  freeze(direction?: Direction): void;
  /** Breaks every connection and refuses new ones until `heal`. */
  cut(): void;
  /** Delays data by `ms` in one direction, or in both. */
  delay(ms: number, direction?: Direction): void;
  /**
   * Forwards requests but drops replies. `heal` breaks any connection that lost a reply, since a stream cannot have
   * gaps.
   */
  dropReplies(): void;
  /** Silently discards all further traffic of the open connections, until `heal` breaks them. New connections work. */
  forgetConnections(): void;
  /** On every open connection, sends the first half of the next reply and then breaks the connection. */
  truncate(): void;
  /** Holds back a request, and the rest of its connection, until the promise that `onRequest` returns has settled. */
  intercept(onRequest: (data: Uint8Array) => Promise<unknown> | undefined): void;
  /** Clears all faults and delivers the buffered data. */
  heal(): void;
}

/** A link that can inspect the requests that pass through it. */
export interface ReadingLink extends Link {
  /**
   * Forwards the next request that matches `request`, breaks the connection before the reply arrives, and then
   * resolves.
   */
  cutAnswer(request: RegExp): Promise<void>;
}
