import assert from "node:assert/strict";
import type { Lock, Locks } from "@dlock/core";
import { allowBackendError, assertNoOverlap, name } from "./claims.js";
import { sleep, until } from "./time.js";

interface Client {
  readonly locks: Locks;
  readonly longHold: Lock;
  rounds: number;
  isStopping: boolean;
  done?: Promise<void>;
}

/**
 * Clients that use locks while a test follows a maintenance procedure, and that can join and leave during it. They
 * contend for one key, and each keeps a lock of its own, which the others try to take. A second holder, a token that
 * does not grow, a lost lock or a failed wait makes the next method reject.
 */
export class RolloutTraffic {
  readonly #key = name();
  readonly #clients = new Set<Client>();
  readonly #failures: unknown[] = [];
  #holders = 0;
  #lastToken = 0n;

  /** Starts a client. `extraWork` runs once in each of its rounds. */
  async join(locks: Locks, extraWork?: (locks: Locks) => Promise<unknown>): Promise<void> {
    const client: Client = { locks, longHold: await locks.acquire(name()), rounds: 0, isStopping: false };
    this.#clients.add(client);
    client.done = this.#run(client, extraWork).catch((error: unknown) => {
      this.#failures.push(error);
    });
  }

  /** Resolves when every client has completed a round that began after this call. */
  async progress(): Promise<void> {
    const goals = [...this.#clients].map((client) => ({ client, rounds: client.rounds + 2 }));
    await until(() => {
      this.#throwFailure();
      return goals.every(({ client, rounds }) => client.rounds >= rounds);
    }, 60_000);
  }

  /** Stops the clients with these locks, or else all of them, and closes their locks. */
  async leave(leaving?: readonly Locks[]): Promise<void> {
    for (const client of this.#clients) {
      if (leaving !== undefined && !leaving.includes(client.locks)) continue;
      client.isStopping = true;
      await client.done;
      this.#clients.delete(client);
      client.longHold.throwIfLost();
      assert.ok(await client.longHold.release(), "a long hold was gone at its release");
      await client.locks.close();
    }
    this.#throwFailure();
  }

  async #run(client: Client, extraWork?: (locks: Locks) => Promise<unknown>): Promise<void> {
    while (!client.isStopping) {
      await client.locks.withLock(this.#key, (lock) => this.#criticalSection(lock));
      for (const other of this.#clients) {
        if (other !== client) await this.#tryToTake(client, other);
      }
      await extraWork?.(client.locks);
      client.rounds += 1;
      await sleep(20);
    }
  }

  async #criticalSection(lock: Lock): Promise<void> {
    this.#holders += 1;
    assertNoOverlap(this.#holders);
    assert.ok(lock.fencingToken > this.#lastToken, "a fencing token did not grow");
    this.#lastToken = lock.fencingToken;
    await sleep(5);
    this.#holders -= 1;
  }

  async #tryToTake({ locks }: Client, holder: Client): Promise<void> {
    // Unlike a wait, a single try may fail while there is no primary.
    const lock = await locks.tryAcquire(holder.longHold.key).catch(allowBackendError);
    assert.ok(lock === undefined || !this.#clients.has(holder), "a long hold got a second holder");
    await lock?.release();
  }

  #throwFailure(): void {
    if (this.#failures.length > 0) throw this.#failures[0];
  }
}
