import type { Direction } from "@dlock/conformance";

export type { Direction };

/** A connection to a server that a test can disturb. A disturbance affects connections that are open and new ones. */
export interface Link {
  readonly port: number;
  /** Number of disturbances so far: connections that were broken, and pieces of data that were held back, delayed or dropped. */
  readonly touched: number;
  /** Holds back all data, without an error: sockets stay open, and new connections are accepted but get no answer. The data arrives after `heal`. */
  freeze(direction?: Direction): void;
  /** Breaks every connection and refuses new ones until `heal`. */
  cut(): void;
  /** Delays data by `ms` in one direction, or in both. */
  delay(ms: number, direction?: Direction): void;
  /** Forwards requests and drops replies. A connection that lost a reply is broken by `heal`, because a stream must not have gaps. */
  dropReplies(): void;
  /** On every connection that is open now, sends only the first half of the next reply and then breaks the connection. */
  truncate(): void;
  /** Ends all disturbances. Data that was held back arrives now. */
  heal(): void;
}

/** A link that can look at the requests on it. */
export interface ReadingLink extends Link {
  /** Forwards the next request that matches `to` and breaks the connection before the answer arrives. Resolves when that has happened. */
  cutAnswer(to: RegExp): Promise<void>;
}
