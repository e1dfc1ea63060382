import { PlainSignal, WakeUp } from "@dlock/core/adapter";
import type { FencingToken, Signal } from "@dlock/core";
import type { Session } from "../client/session.js";
import { type RememberedNode, rememberNode } from "./orphaned-nodes.js";

/** The state that the parts of a claim share: its session, its fencing token, and whether it was released or lost. */
export class ClaimState {
  /** Set when the lock is granted. */
  token: FencingToken | undefined;
  /**
   * True during an attempt that began without a node. Losing the session then does not lose the claim, because the
   * attempt starts over in a new session.
   */
  canChangeSession = false;
  /** Wakes the waiting claim for another attempt. */
  readonly wakeUp: WakeUp = new WakeUp();
  readonly #lost = new PlainSignal();
  #session: Session | undefined;
  #stopListening: () => void = () => {};
  #freeBytes: () => void = () => {};
  readonly #released: Signal;

  constructor(released: Signal) {
    this.#released = released;
  }

  /** True once a release has begun. After that, the claim can be neither granted nor lost. */
  get isReleased(): boolean {
    return this.#released.aborted;
  }

  /**
   * Aborts when the node is gone, or will be deleted as soon as the servers end its session. Never aborts after a
   * release.
   */
  get lost(): Signal {
    return this.#lost.signal;
  }

  get isLost(): boolean {
    return this.#lost.aborted;
  }

  get isHolding(): boolean {
    return this.token !== undefined && !this.isReleased && !this.isLost;
  }

  /** `undefined` until the claim is about to send its first create request. */
  get session(): Session | undefined {
    return this.#session;
  }

  /** Binds the claim to the session and reserves the node's bytes there. Must be called before the node is created. */
  bindToSession(session: Session, node: RememberedNode & { readonly maxBytes: number }): void {
    this.#session = session;
    this.#freeBytes = session.budget.reserve(node.maxBytes);
    const forgetNode = rememberNode(session, node);
    const stopListening = session.onConnection((isConnected) => {
      if (session.lost.aborted) {
        this.onSessionLost();
      } else if (!isConnected) {
        // A waiting claim sends no requests. Without a new attempt, it would not notice that the servers are
        // unreachable.
        this.wakeUp.now();
      }
    });
    this.#stopListening = (): void => {
      forgetNode();
      stopListening();
    };
  }

  /** Detaches the claim from a session that has ended, or in which the claim has no node. */
  leaveSession(): void {
    this.#stopListening();
    this.#freeBytes();
    this.#session = undefined;
  }

  onSessionLost(): void {
    if (!this.canChangeSession) this.lose(this.#session?.lost.reason);
  }

  lose(reason: unknown): void {
    this.#freeBytes();
    if (!this.isReleased) this.#lost.abort(reason);
    this.wakeUp.now();
  }

  /** Stops listening to the session. If a failed release may have left the node behind, its bytes stay reserved. */
  end(node: { readonly mayExist: boolean }): void {
    this.#stopListening();
    if (!node.mayExist) this.#freeBytes();
  }
}
