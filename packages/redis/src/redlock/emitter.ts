import { EventEmitter } from "node:events";

/** The arguments are `any` as in Node's own types, so that a listener needs no annotations. */
// oxlint-disable-next-line typescript/no-explicit-any
type Listener = (...args: any[]) => void;
type EventName = string | symbol;

/** The methods of an `EventEmitter` of Node, declared here so that the types need no others. */
export interface Emitting {
  on(event: EventName, listener: Listener): this;
  once(event: EventName, listener: Listener): this;
  off(event: EventName, listener: Listener): this;
  addListener(event: EventName, listener: Listener): this;
  prependListener(event: EventName, listener: Listener): this;
  prependOnceListener(event: EventName, listener: Listener): this;
  removeListener(event: EventName, listener: Listener): this;
  removeAllListeners(event?: EventName): this;
  listeners(event: EventName): Listener[];
  rawListeners(event: EventName): Listener[];
  listenerCount(event: EventName, listener?: Listener): number;
  eventNames(): EventName[];
  setMaxListeners(count: number): this;
  getMaxListeners(): number;
  emit(event: EventName, ...args: unknown[]): boolean;
}

/** The class `EventEmitter` of Node. */
export const Emitter: new () => Emitting = EventEmitter as never;
