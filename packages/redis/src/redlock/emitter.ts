import { EventEmitter } from "node:events";

/** The arguments are `any`, as in Node's own types, so that listeners need no annotations. */
// oxlint-disable-next-line typescript/no-explicit-any
type Listener = (...args: any[]) => void;
type EventName = string | symbol;

/** The methods of Node's `EventEmitter`, redeclared so that our types do not depend on `@types/node`. */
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

export const Emitter: new () => Emitting = EventEmitter as never;
