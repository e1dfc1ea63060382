import type { Socket } from "node:net";
import type { Direction, LinkConditions } from "./link-conditions.js";

/** Something that one side did: it sent data, it closed its half of the connection, or its socket is closed. */
type Event = { readonly data: Buffer } | "end" | "close";

/** A server may abort a request when its connection closes, so a late request arrives this long before the close. */
const closeDelayMs = 200;

/** One direction of one connection. */
export class ProxyStream {
  readonly #direction: Direction;
  readonly #to: Socket;
  readonly #conditions: LinkConditions;
  readonly #deliver: (data: Buffer) => void;
  /**
   * The pending events, in order. They are read immediately and buffered here like packets in transit, so they arrive
   * even if their sender has since died.
   */
  readonly #queue: { readonly event: Event; due: number }[] = [];
  #timer: NodeJS.Timeout | undefined;
  #isDiscarding = false;
  #isHoldingBack = false;

  constructor(
    direction: Direction,
    from: Socket,
    to: Socket,
    conditions: LinkConditions,
    deliver: (data: Buffer) => void,
  ) {
    this.#direction = direction;
    this.#to = to;
    this.#conditions = conditions;
    this.#deliver = deliver;
    from.on("data", (data: Buffer) => this.#enqueue({ data }));
    from.once("end", () => this.#enqueue("end"));
    from.once("close", () => this.#enqueue("close"));
  }

  /** Delivers all events that are due, unless this direction is frozen. */
  deliverDue(): void {
    clearTimeout(this.#timer);
    while (!this.#conditions.frozen[this.#direction] && !this.#isHoldingBack) {
      const [first] = this.#queue;
      if (!first) return;
      const early = first.due - performance.now();
      if (early > 0) {
        this.#timer = setTimeout(() => this.deliverDue(), Math.ceil(early));
        return;
      }
      this.#queue.shift();
      if (first.event === "end") this.#to.end();
      else if (first.event === "close") this.#to.destroySoon();
      else this.#deliverOrHoldBack(first.event.data);
    }
  }

  /** Drops all pending and later events, so that the receiver does not even learn that the sender has closed. */
  discard(): void {
    this.#isDiscarding = true;
    this.#queue.length = 0;
  }

  /** The socket is half-open, so it would accept a write even after the receiver has closed its end. */
  readonly #canDeliver = (): boolean => !this.#to.readableEnded && !this.#to.destroyed;

  #deliverOrHoldBack(data: Buffer): void {
    const hold = this.#direction === "requests" ? this.#conditions.onRequest?.(data, this.#canDeliver) : undefined;
    if (hold === undefined) return this.#deliver(data);
    this.#conditions.touched += 1;
    this.#isHoldingBack = true;
    const resume = (): void => {
      this.#isHoldingBack = false;
      if (this.#isDiscarding) return;
      for (const entry of this.#queue) {
        if (typeof entry.event === "string") entry.due = performance.now() + closeDelayMs;
      }
      this.#deliver(data);
      this.deliverDue();
    };
    hold.then(resume, resume);
  }

  #enqueue(event: Event): void {
    if (this.#isDiscarding) {
      this.#conditions.touched += 1;
      return;
    }
    const delay = this.#conditions.delay[this.#direction];
    if (delay > 0 || this.#conditions.frozen[this.#direction]) this.#conditions.touched += 1;
    this.#queue.push({ event, due: performance.now() + delay });
    this.deliverDue();
  }
}
