/** A way to protect the critical section. */
export type Method = "unlocked" | "locked" | "fenced" | "striped";

/** Tells a seller to serve one buyer. */
export interface Order {
  readonly item: string;
  readonly buyer: number;
  readonly method: Method;
  /** How long the lock lasts without a renewal, in milliseconds. */
  readonly ttl: number;
  /** The number of parts into which the stock is split. Each part has its own lock. */
  readonly stripes: number;
  /** If true, the seller waits for "resume" between reading and writing the stock. */
  readonly waitForResume?: boolean;
}

/** A message from the main process to a seller. */
export type ToSeller = Order | "resume";

/** "rejected" means that the stock had already seen a higher fencing token. */
export type Outcome = "sold" | "sold out" | "rejected";

/** A seller's reply to an order. */
export interface Served {
  readonly kind: "served";
  readonly outcome: Outcome;
  /** The message of the `LockLostError`, if the lock was lost during the sale. */
  readonly lost?: string;
}

/** A message from a seller to the main process. */
export type FromSeller =
  | { readonly kind: "ready" }
  | { readonly kind: "stock read"; readonly left: number }
  | Served
  | { readonly kind: "failed"; readonly message: string };
