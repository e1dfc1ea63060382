/** The platform's `AbortSignal` if DOM or Node types are loaded, and `MinimalSignal` otherwise. */
export type Signal = typeof globalThis extends { AbortSignal: { prototype: infer Platform } }
  ? Platform
  : MinimalSignal;

/** The part of `AbortSignal` that dlock uses. */
export interface MinimalSignal {
  readonly aborted: boolean;
  readonly reason: unknown;
  addEventListener(type: "abort", listener: () => void, options?: { once?: boolean | undefined }): void;
  removeEventListener(type: "abort", listener: () => void): void;
}
