import type { Lock, Locks } from "@dlock/core";
import { once } from "@dlock/core/recipes";
import type { StartedRedis } from "@dlock/testbed";
import { name, sleep, until } from "@dlock/testbed/kit";
import { expect, onTestFinished } from "vitest";

/** Creates the user `app` with the permissions that the manual lists, including those for optional features. */
export async function createAppUser(servers: readonly StartedRedis[]): Promise<void> {
  const rule = `reset on >secret ~dlock:* ~{*}?dlock:* resetchannels &dlock2.* -@all +hello +ping +info +time +eval +evalsha
    +subscribe +publish +get +set +del +exists +type +pexpire +pttl +incr +zadd +zcard +zrange +zrangebyscore +zrank +zrem
    +zremrangebyrank +zscore +hdel +hexists +hget +hgetall +hset +pubsub|numsub +wait +cluster|slots +asking`;
  for (const { client } of servers) await client.acl("SETUSER", "app", ...rule.split(/\s+/));
}

export const asAppUser = (url: string): string => url.replace("//", "//app:secret@");

/** Clients that lock continuously during a procedure, and record everything that an application would notice. */
export class Traffic {
  readonly contendedKey = name();
  readonly failures: unknown[] = [];
  readonly #job = name();
  readonly #kept: Lock[] = [];
  readonly #loops: Promise<void>[] = [];
  readonly #tokens: bigint[] = [];
  #holders = 0;
  #overlaps = 0;
  #jobRuns = 0;
  #isStopped = false;

  constructor() {
    onTestFinished(() => this.#stop());
  }

  /** The client contends for one key, tries free keys, keeps some of them, and offers to run a daily job. */
  add(locks: Locks): void {
    this.#repeat(() => locks.withLock(this.contendedKey, (lock) => this.#section(lock)));
    this.#repeat(async () => {
      const key = name();
      expect(await locks.tryWithLock(key, () => {})).toBeDefined();
      expect((await locks.inspect(key)).holders).toEqual([]);
    });
    this.#repeat(async () => {
      const lock = await locks.acquire(name());
      this.#kept.push(lock);
      await lock.extend();
    });
    this.#repeat(() => once(locks, this.#job, { every: 86_400_000 }, () => void (this.#jobRuns += 1)));
  }

  /** Resolves when the contended key has been granted a few more times. */
  async flows(): Promise<void> {
    const target = this.#tokens.length + 5;
    await until(() => this.#tokens.length >= target, 20_000);
  }

  /** Stops the clients, and checks that `newcomer` can take none of the locks that they still hold. */
  async verify(newcomer: Locks): Promise<void> {
    await this.#stop();
    const taken = await Promise.all(this.#kept.map(({ key }) => newcomer.tryAcquire(key)));
    expect({
      overlaps: this.#overlaps,
      secondHolders: taken.filter(Boolean).length,
      lost: this.#kept.filter(({ signal }) => signal.aborted).length,
      jobRuns: this.#jobRuns,
    }).toEqual({ overlaps: 0, secondHolders: 0, lost: 0, jobRuns: 1 });
    expect(this.#tokens).toEqual(this.#tokens.toSorted((a, b) => Number(a - b)));
  }

  async #stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#loops);
  }

  async #section({ fencingToken }: Lock): Promise<void> {
    if (this.#holders > 0) this.#overlaps += 1;
    this.#holders += 1;
    this.#tokens.push(fencingToken);
    await sleep(10);
    this.#holders -= 1;
  }

  #repeat(call: () => Promise<unknown>): void {
    const loop = async () => {
      while (!this.#isStopped) {
        await call().catch((error: unknown) => this.failures.push(error));
        await sleep(25);
      }
    };
    this.#loops.push(loop());
  }
}
