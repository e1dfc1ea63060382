import { connect } from "node:net";
import type { Socket } from "node:net";
import type { ProxyTarget, LinkConditions } from "./link-conditions.js";
import { ProxyStream } from "./proxy-stream.js";

/** The connection of one client through a proxy. */
export class ProxyConnection {
  /** Resolves when both sockets are closed. */
  readonly whenClosed: Promise<void>;
  readonly #client: Socket;
  readonly #target: ProxyTarget;
  readonly #conditions: LinkConditions;
  #upstream: Socket | undefined;
  #streams: readonly ProxyStream[] = [];
  #truncating = false;
  #hasLostReplies = false;
  #isForgotten = false;
  #greeted = false;
  /** Called in place of forwarding the next reply. */
  #insteadOfReply: (() => void) | undefined;
  #refused = false;

  constructor(client: Socket, target: ProxyTarget, conditions: LinkConditions) {
    this.#client = client;
    this.#target = target;
    this.#conditions = conditions;
    this.whenClosed = untilClosed(client).then(() => this.#upstream && untilClosed(this.#upstream));
    client.on("error", () => {});
    if (conditions.frozen.requests) conditions.touched += 1;
    this.applyConditions();
  }

  /** True if data may be missing from this connection, so that it cannot continue. */
  get hasGap(): boolean {
    return this.#hasLostReplies || this.#isForgotten;
  }

  forget(): void {
    this.#isForgotten = true;
    for (const stream of this.#streams) stream.discard();
  }

  truncate(): void {
    this.#truncating = true;
  }

  /** Continues under the current conditions of the link; call it after each change of them. */
  applyConditions(): void {
    // A client that connects while the link is frozen reaches the server when the link is healed.
    if (!this.#upstream && !this.#conditions.frozen.requests) this.#open();
    for (const stream of this.#streams) stream.deliverDue();
    // A refused connection is an answer of the server too: it is held back while replies are frozen.
    if (this.#refused && !this.#conditions.frozen.replies) this.break();
  }

  hangUpOnClient(): void {
    this.#conditions.touched += 1;
    this.#client.destroy();
  }

  break(): void {
    this.#client.destroy();
    this.#upstream?.destroy();
  }

  #open(until: number = performance.now() + (this.#target.options?.connectTimeout ?? 0)): void {
    const { port, host } = this.#target;
    const upstream = connect({ port, host, allowHalfOpen: true, noDelay: true });
    this.#upstream = upstream;
    const refused = (): void => {
      this.#refused = performance.now() >= until || this.#client.destroyed;
      if (this.#refused) this.applyConditions();
      else setTimeout(() => this.#open(until), 20);
    };
    upstream
      .on("error", () => {})
      .once("close", refused)
      .once("connect", () => {
        upstream.off("close", refused);
        this.#join(upstream);
      });
  }

  #join(upstream: Socket): void {
    this.#streams = [
      new ProxyStream("requests", this.#client, upstream, this.#conditions, (data) => this.#request(data, upstream)),
      new ProxyStream("replies", upstream, this.#client, this.#conditions, (data) => this.#reply(data)),
    ];
    if (this.#isForgotten) this.forget();
    // Sockets are accepted paused and are not read until now.
    this.#client.resume();
  }

  #request(data: Buffer, upstream: Socket): void {
    const { answerToCut } = this.#conditions;
    if (answerToCut?.to.test(data.toString("latin1"))) {
      this.#conditions.answerToCut = undefined;
      this.#insteadOfReply = () => answerToCut.cut();
    }
    const rewriteGreeting = this.#greeted ? undefined : this.#target.options?.rewriteGreeting;
    upstream.write(rewriteGreeting ? rewriteGreeting(data) : data);
    this.#greeted = true;
  }

  #reply(data: Buffer): void {
    if (this.#conditions.dropping || this.#truncating || this.#insteadOfReply) this.#conditions.touched += 1;
    if (this.#insteadOfReply) {
      this.break();
      this.#insteadOfReply();
    } else if (this.#conditions.dropping) {
      this.#hasLostReplies = true;
    } else if (this.#truncating) {
      this.#client.end(data.subarray(0, Math.ceil(data.length / 2)), () => this.break());
    } else {
      this.#client.write(data);
    }
  }
}

function untilClosed(socket: Socket): Promise<void> {
  return new Promise((resolve) => {
    if (socket.closed) resolve();
    else socket.once("close", () => resolve());
  });
}
