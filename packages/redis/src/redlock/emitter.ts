import { EventEmitter } from "node:events";

/** The arguments are `any`, as in Node's own types, so that listeners need no annotations. */
// oxlint-disable-next-line typescript/no-explicit-any
type Listener = (...args: any[]) => void;
type EventName = string | symbol;

/** The methods of Node's `EventEmitter`, redeclared so that our types do not depend on `@types/node`. */
export interface Emitting {
  /** Adds a listener, for example for the errors of single servers. */
  on(event: EventName, listener: Listener): this;
  /** Adds a listener that is removed before its first call. */
  once(event: EventName, listener: Listener): this;
  /** Removes a listener. */
  off(event: EventName, listener: Listener): this;
  /** An alias of `on`. */
  addListener(event: EventName, listener: Listener): this;
  /** Like `on`, but the listener runs before the existing ones. */
  prependListener(event: EventName, listener: Listener): this;
  /** Like `once`, but the listener runs before the existing ones. */
  prependOnceListener(event: EventName, listener: Listener): this;
  /** An alias of `off`. */
  removeListener(event: EventName, listener: Listener): this;
  /** Removes the listeners of one event or, without an argument, of all events. */
  removeAllListeners(event?: EventName): this;
  /** Returns a copy of the event's listeners. */
  listeners(event: EventName): Listener[];
  /** Like `listeners`, but includes the wrappers that `once` creates. */
  rawListeners(event: EventName): Listener[];
  /** Counts the event's listeners or, if you pass a listener, how many times it was added. */
  listenerCount(event: EventName, listener?: Listener): number;
  /** Returns the events that have at least one listener. */
  eventNames(): EventName[];
  /** Sets how many listeners an event may have before Node warns of a leak. With 0, it never warns. */
  setMaxListeners(count: number): this;
  /** Returns the limit that `setMaxListeners` set, or Node's default of 10. */
  getMaxListeners(): number;
  /** Calls the event's listeners synchronously. Returns false if there are none. */
  emit(event: EventName, ...args: unknown[]): boolean;
}

export const Emitter: new () => Emitting = EventEmitter as never;
