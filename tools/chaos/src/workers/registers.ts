import { type Event, now, type RegisterName } from "../history/event.js";

type Take = Omit<Extract<Event, { op: "take" | "refuse" }>, "ts" | "proc" | "op">;

/**
 * The resources that the locks protect. The fenced register remembers the largest token of each key, and rejects writes
 * with a smaller one. The unfenced register accepts every write.
 */
export class Registers {
  readonly #largest = new Map<string, bigint>();
  readonly #holds = new Set<string>();
  readonly #record: (event: Event) => void;

  constructor(record: (event: Event) => void) {
    this.#record = record;
  }

  /** The number of holds that entered their critical section. */
  get sections(): number {
    return this.#holds.size;
  }

  /** Counts the critical section of a reader or a semaphore holder, which does not write. */
  read(hold: string): void {
    this.#holds.add(hold);
  }

  write(write: Take): boolean {
    this.#holds.add(write.hold);
    const isAccepted = write.register === "unfenced" || this.#acceptToken(write);
    this.#record({ ts: now(), proc: "registers", op: isAccepted ? "take" : "refuse", ...write });
    return isAccepted;
  }

  #acceptToken({
    key,
    token,
  }: {
    readonly key: string;
    readonly token: string;
    readonly register: RegisterName;
  }): boolean {
    if (BigInt(token) < (this.#largest.get(key) ?? 0n)) return false;
    this.#largest.set(key, BigInt(token));
    return true;
  }
}
