import { PlainSignal, WakeUp } from "@dlock/core/adapter";
import type { FencingToken, Signal } from "@dlock/core";
import type { Session } from "../client/session.js";
import { type RememberedNode, rememberNode } from "./own-nodes.js";

/** The life of a claim: the session that its node belongs to, its token once it holds, and its end by a release or a loss. */
export class ClaimLife {
  /** Set when the lock was granted. */
  token: FencingToken | undefined;
  /** True while the claim has nothing to lose with its session: it is about to begin again in another one. */
  canChangeSession = false;
  /** Tells the claim that it has to ask again. */
  readonly wakeUp: WakeUp = new WakeUp();
  readonly #lost = new PlainSignal();
  #session: Session | undefined;
  #stopListening: () => void = () => {};
  #freeBytes: () => void = () => {};
  readonly #released: Signal;

  constructor(released: Signal) {
    this.#released = released;
  }

  /** True when the claim is to end. Nothing is granted or lost after that. */
  get isReleased(): boolean {
    return this.#released.aborted;
  }

  /** Aborts when the node is gone, or will be gone as soon as the servers learn of the end of its session. Not after a release. */
  get lost(): Signal {
    return this.#lost.signal;
  }

  /** True if `lost` has aborted. */
  get isLost(): boolean {
    return this.#lost.aborted;
  }

  get holds(): boolean {
    return this.token !== undefined && !this.isReleased && !this.isLost;
  }

  /** `undefined` until a request was about to be sent that could make the node. */
  get session(): Session | undefined {
    return this.#session;
  }

  /** Binds the claim to the session, and reserves the node's bytes there. Must be called before the first request for the node. */
  begin(session: Session, node: RememberedNode & { readonly maxBytes: number }): void {
    this.#session = session;
    this.#freeBytes = session.budget.reserve(node.maxBytes);
    const forgetNode = rememberNode(session, node);
    const stopListening = session.onConnection((connected) => {
      if (session.lost.aborted) this.sessionLost();
      // A waiting claim sends nothing. It has to ask now, or it would not learn that no server can be reached.
      else if (!connected) this.wakeUp.now();
    });
    const stopBoth = (): void => {
      forgetNode();
      stopListening();
    };
    this.#stopListening = stopBoth;
  }

  /** Forgets a session that is over, or in which the claim has no node. */
  leaveSession(): void {
    this.#stopListening();
    this.#freeBytes();
    this.#session = undefined;
  }

  sessionLost(): void {
    if (!this.canChangeSession) this.lose(this.#session?.lost.reason);
  }

  lose(reason: unknown): void {
    this.#freeBytes();
    if (!this.isReleased) this.#lost.abort(reason);
    this.wakeUp.now();
  }

  /** Stops listening to the session. A node that a failed release has left keeps its bytes. */
  end(node: { readonly mayExist: boolean }): void {
    this.#stopListening();
    if (!node.mayExist) this.#freeBytes();
  }
}
