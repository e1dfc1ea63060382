/** Reply of the script `try`. */
export type TryReply =
  /** The claim holds the lock. The fence is as the server wrote it: it may be no token. */
  | { readonly outcome: "held"; readonly fence: string; readonly serverMicros?: number }
  /** The request came after its deadline, and did nothing. */
  | { readonly outcome: "late"; readonly serverMicros: number }
  | TryRefusal;

/** The claim does not hold the lock, and may ask again. */
export interface TryRefusal {
  readonly outcome: "refused";
  readonly serverMicros: number;
  /** ms until a place may come free by itself. -1: the lock has no end. -2: there is no lock. */
  readonly pttl: number;
  /** Place in the queue, from 0; -1: none. */
  readonly rank: number;
  /** µs of the server's clock at which the claim first joined the queue. */
  readonly ticket: string;
  /** The lock is held by another library, or by another layout of dlock. */
  readonly foreign: boolean;
  /** The lock is held by another layout of dlock. */
  readonly otherLayout: boolean;
  /** The lock was granted to a claim that has not confirmed it yet. */
  readonly unconfirmed: boolean;
  /** The claim is in the queue as one that cannot be notified. */
  readonly polling: boolean;
  /** The claim has to ask in the neighbouring layout. It has no place in the queue of this one any more. */
  readonly elsewhere: boolean;
  /** Reason why nobody may notify the claim when the lock is free; `""`: somebody will. */
  readonly silence: string;
  /** The claim had lost its place in the queue, and has it again. */
  readonly rejoined: boolean;
}

/** Bits of the flags in a refusal: the script writes them, `decodeTry` reads them. */
export const flagBits = { foreign: 1, unconfirmed: 2, polling: 4, otherLayout: 8, rejoined: 16, elsewhere: 32 };

/** µs by which a proposed token may differ from the server's clock. */
export const farthestProposal = 1_000_000;

/** Returns the raw reply of the script `try` as a typed value. */
export function decodeTry(raw: unknown, { proposed }: { readonly proposed?: bigint | undefined }): TryReply {
  if (typeof raw === "string") return { outcome: "held", fence: raw };
  // Any other number is no reply of this script, and must not count as a hold.
  if (typeof raw === "number" && Math.abs(raw - Number(proposed)) < farthestProposal) {
    return { outcome: "held", fence: String(proposed), serverMicros: raw };
  }
  const items = raw as readonly (number | string)[];
  if (items.length === 2 && typeof items[1] === "string") {
    return { outcome: "held", fence: items[1], serverMicros: Number(items[0]) };
  }
  const [serverMicros = 0, pttl, rank, ticket, flags] = items.slice(0, 5).map(Number);
  if (pttl === undefined || rank === undefined || flags === undefined) return { outcome: "late", serverMicros };
  const has = (bit: number) => (flags & bit) !== 0;
  return {
    outcome: "refused",
    serverMicros,
    pttl,
    rank,
    ticket: String(ticket),
    foreign: has(flagBits.foreign),
    otherLayout: has(flagBits.otherLayout),
    unconfirmed: has(flagBits.unconfirmed),
    polling: has(flagBits.polling),
    elsewhere: has(flagBits.elsewhere),
    silence: String(items[5] ?? ""),
    rejoined: has(flagBits.rejoined),
  };
}
