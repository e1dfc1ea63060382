import type { FencingToken } from "../../contract/fencing-token.js";
import type { HolderStatus } from "../../contract/lock-status.js";
import { waitNoteKeyOf } from "../../contract/mark-key.js";
import { monotonicNow } from "../../time/clock.js";
import { defaultBackendTimeout, noReplyError, withDeadline } from "../../time/with-deadline.js";
import type { HoldRegistry } from "../holds/hold-registry.js";
import type { Hold } from "../holds/hold.js";
import { parseNote, type Waits } from "./wait-note.js";

/** Each note was true for ten seconds, so all that a search reads within this time was true at the same moment. */
const searchIntervalMs = 4_000;
/** Bounds the requests of a search. */
const maxHolders = 256;

type Path = readonly [string, ...string[]];

/** One look at who waits for whom. It inspects each key at most once. */
export class CycleSearch {
  readonly deadline: number = monotonicNow() + searchIntervalMs;
  /** The keys that the notes of other processes ask for. */
  readonly wantedElsewhere: Set<string> = new Set();
  readonly #holds: HoldRegistry;
  readonly #ownWaits: (hold: Hold) => Waits | undefined;
  readonly #holders = new Map<string, Promise<readonly HolderStatus[]>>();
  readonly #noteTokens = new Map<string, FencingToken>();
  readonly #earlierNoteTokens: ReadonlyMap<string, FencingToken> | undefined;

  /** `ownWaits` returns `undefined` unless that hold of this process is blocked now. */
  constructor(holds: HoldRegistry, ownWaits: (hold: Hold) => Waits | undefined, previous: CycleSearch | undefined) {
    this.#holds = holds;
    this.#ownWaits = ownWaits;
    const isRecent = previous !== undefined && monotonicNow() < previous.deadline + searchIntervalMs / 2;
    this.#earlierNoteTokens = isRecent ? previous.#noteTokens : undefined;
  }

  holdersOf(key: string): Promise<readonly HolderStatus[]> {
    return this.#holders.getOrInsertComputed(key, async () => {
      const sentAt = monotonicNow();
      const inspect = async () => this.#holds.provider.inspect?.(key, { holdersOnly: true, keepTokens: true });
      const deadline = sentAt + defaultBackendTimeout;
      const status = await withDeadline(inspect, deadline, () => noReplyError(key, sentAt), { background: true });
      return status?.holders ?? [];
    });
  }

  /**
   * Returns the keys on a way from the hold back to itself, if every holder that it waits for, directly or not, is
   * blocked, and if its note is the smallest of theirs. Rejects if a request fails or a note cannot be read.
   */
  async findCycle(start: Hold): Promise<Path | undefined> {
    const steps = (this.#ownWaits(start)?.wanted ?? []).map(([key, limit]) => ({ key, limit, path: [key] as Path }));
    const waitsByNote = new Map<string, Waits>();
    const ownHolds: Hold[] = [];
    let cycle: { readonly note: string; readonly path: Path } | undefined;
    for (const { key, limit, path } of steps) {
      const holders = await this.holdersOf(key);
      let isFull = holders.length >= limit;
      for (const holder of holders) {
        const note = waitNoteKeyOf(key, holder.fencingToken);
        let waits = waitsByNote.get(note);
        if (waits === undefined) {
          const own = this.#holds.of(key).find((hold) => listingOf(this.#holds, hold, holders) === holder);
          waits = own === undefined ? await this.#readNote(key, note) : this.#ownWaits(own);
          if (waits === undefined || waitsByNote.size === maxHolders) return undefined;
          waitsByNote.set(note, waits);
          if (own !== undefined) ownHolds.push(own);
          if (own === start) cycle = { note, path };
          for (const [next, most] of waits.wanted) steps.push({ key: next, limit: most, path: [...path, next] });
        }
        // A plain lock or a reader keeps all permits out.
        isFull ||= waits.limit === 1;
      }
      if (!isFull) return undefined;
    }
    const isCurrent = monotonicNow() < this.deadline && ownHolds.every((hold) => this.#ownWaits(hold) !== undefined);
    const areAlive = waitsByNote.entries().every(([note, { isRetaken }]) => !isRetaken || this.#wasRetaken(note));
    return isCurrent && areAlive && cycle?.note === [...waitsByNote.keys()].sort()[0] ? cycle?.path : undefined;
  }

  async #readNote(key: string, note: string): Promise<Waits | undefined> {
    const [writer] = await this.holdersOf(note);
    if (writer === undefined) return undefined;
    const waits = parseNote(key, writer.owner);
    this.#noteTokens.set(note, writer.fencingToken);
    for (const [wanted] of waits.wanted) this.wantedElsewhere.add(wanted);
    return waits;
  }

  #wasRetaken(note: string): boolean {
    const earlier = this.#earlierNoteTokens?.get(note);
    return earlier !== undefined && earlier !== this.#noteTokens.get(note);
  }
}

/**
 * Finds a hold among the holders of its key. The backend can list it under another token: a smaller one after a local
 * hand-off, one that it marks as uncertain, or any for a quorum's readers. Any other token belongs to a successor.
 */
export function listingOf(holds: HoldRegistry, hold: Hold, holders: readonly HolderStatus[]): HolderStatus | undefined {
  const ofOwner = holders.filter(({ owner }) => owner === hold.owner);
  if (ofOwner.length > 1 && holds.provider.guarantees.exclusion === "quorum") {
    // A quorum may list the readers of one owner under tokens that none of them has. If their numbers agree, all of
    // them are ours, and any pairing will do, because each reader alone keeps a writer waiting.
    const own = holds.of(hold.key).filter(({ owner }) => owner === hold.owner);
    if (own.length === ofOwner.length) return ofOwner[own.indexOf(hold)];
  }
  const exact = ofOwner.find(({ fencingToken }) => fencingToken === hold.fencingToken);
  const [only] = ofOwner;
  if (exact !== undefined || only === undefined || ofOwner.length > 1) return exact;
  // SQLite raises the listed token by one when it reserves tokens for hand-offs.
  const isHandedOff = hold.handoff !== undefined && only.fencingToken <= hold.fencingToken + 1n;
  return isHandedOff || only.tokenMayDiffer ? only : undefined;
}
