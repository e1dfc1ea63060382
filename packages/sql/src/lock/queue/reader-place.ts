import type { Signal } from "@dlock/core";
import { newId, onAbort } from "@dlock/core/adapter";
import { precedences } from "../../families/contract/statements/leases.js";
import { newGroupName } from "../leases/holder-group.js";
import type { LeaseQueues } from "./lease-queues.js";
import type { QueueEntry } from "./queue-entry.js";

/** The places that further readers of a provider may join, by stored key. */
const openPlaces = new WeakMap<LeaseQueues, Map<string, ReaderPlace>>();

/** One wait in the queue, and the number of readers that share it. */
interface SharedWait {
  readonly turn: Promise<boolean>;
  readonly stop: AbortController;
  readers: number;
}

/**
 * The queue entry that this process's waiting readers of one key share. They enter together, so a row and a wait for
 * each of them would only make every poll of the queue slower.
 */
export class ReaderPlace {
  readonly entry: QueueEntry;
  readonly #queues: LeaseQueues;
  readonly #claims = new Set<string>();
  #wait: SharedWait | undefined;

  /** Adds the claim to the open place for the stored key, or to a new one. */
  static join(queues: LeaseQueues, key: string, claim: string): ReaderPlace {
    const places = openPlaces.getOrInsertComputed(queues, () => new Map());
    const open = places.get(key);
    const place = open?.entry.isInQueue ? open : new ReaderPlace(queues, key);
    places.set(key, place);
    place.#claims.add(claim);
    return place;
  }

  private constructor(queues: LeaseQueues, key: string) {
    this.#queues = queues;
    this.entry = queues.createEntry(key, newGroupName({ mode: "shared", limit: 1, id: newId() }));
  }

  /** Like `LeaseQueues.wait`. */
  async wait(signal: Signal): Promise<boolean> {
    if (signal.aborted) return false;
    this.#wait ??= this.#startWait();
    const wait = this.#wait;
    let unsubscribe = (): void => {};
    wait.readers += 1;
    try {
      return await new Promise((resolve, reject) => {
        unsubscribe = onAbort(signal, () => resolve(false));
        wait.turn.then(resolve, reject);
      });
    } finally {
      unsubscribe();
      wait.readers -= 1;
      if (wait.readers === 0) this.#endWait(wait);
    }
  }

  /** Like `LeaseQueues.leave`. The entry stays until its last reader has left. */
  async leave(claim: string, holdsLease: boolean): Promise<void> {
    this.#claims.delete(claim);
    if (this.#claims.size > 0) return;
    this.#close();
    await this.#queues.leave(this.entry, holdsLease);
  }

  #startWait(): SharedWait {
    const stop = new AbortController();
    const turn = this.#queues.wait(this.entry, stop.signal).finally(() => {
      // If later readers could join a place whose turn has come, a stream of them would starve the writers behind it.
      if (!stop.signal.aborted && this.entry.precedence !== precedences.newcomer) this.#close();
      this.#endWait(wait);
    });
    const wait: SharedWait = { turn, stop, readers: 0 };
    return wait;
  }

  #endWait(wait: SharedWait): void {
    if (this.#wait === wait) this.#wait = undefined;
    wait.stop.abort();
  }

  #close(): void {
    const places = openPlaces.get(this.#queues);
    if (places?.get(this.entry.key) === this) places.delete(this.entry.key);
  }
}
