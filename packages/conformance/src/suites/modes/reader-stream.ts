import type { Locks } from "@dlock/core";
import { sleep } from "../../time/clock.js";
import { handledLater } from "../../time/deadlines.js";

/** An endless stream of readers, each of which acquires the lock again as soon as it has released it. */
export class ReaderStream {
  readonly #key: string;
  readonly #holdMs: number;
  #stopped = false;
  #inside = 0;
  #entered = 0;

  constructor(key: string, holdMs: number) {
    this.#key = key;
    this.#holdMs = holdMs;
  }

  /** The number of readers that hold the lock now. */
  get inside(): number {
    return this.#inside;
  }

  /** The number of times that any reader has acquired the lock. */
  get entered(): number {
    return this.#entered;
  }
  read(locks: Locks, delay: number): void {
    const loop = async (): Promise<void> => {
      await sleep(delay);
      while (!this.#stopped) {
        await locks.withLock(this.#key, { mode: "shared" }, async () => {
          this.#inside += 1;
          this.#entered += 1;
          await sleep(this.#holdMs);
          this.#inside -= 1;
        });
      }
    };
    void handledLater(loop());
  }

  stop(): void {
    this.#stopped = true;
  }
}
