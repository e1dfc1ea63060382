/** The platform's `AbortSignal` if DOM or Node types are loaded, and `MinimalSignal` otherwise. */
export type Signal = typeof globalThis extends { AbortSignal: { prototype: infer Platform } }
  ? Platform
  : MinimalSignal;

/** The part of `AbortSignal` that dlock uses. */
export interface MinimalSignal {
  /** Becomes true when the signal aborts, and stays true. */
  readonly aborted: boolean;
  /** Why the signal aborted, or `undefined` until it has. */
  readonly reason: unknown;
  /** Calls the listener when the signal aborts. Check `aborted` first, because an earlier abort is not reported. */
  addEventListener(type: "abort", listener: () => void, options?: { once?: boolean | undefined }): void;
  /** Removes a listener, so that a long-lived signal does not keep it in memory. */
  removeEventListener(type: "abort", listener: () => void): void;
}
