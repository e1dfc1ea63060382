import { createLocks, type LockEvents, type LockProvider, type Locks } from "@dlock/core";
import { memoryProvider } from "@dlock/core/memory";
import { leadEach, type LeadEachOptions, type LeadEachTask } from "@dlock/core/recipes";
import { faulty } from "../support.js";
import { untilStopped } from "./until-stopped.js";

export const keysUpTo = (length: number, start = "k"): string[] => Array.from({ length }, (_, index) => start + index);

/** One process of a `Workers`. */
export interface Member {
  readonly locks: Locks;
  /** The keys whose tasks run here. */
  readonly keys: Set<string>;
  readonly call: Promise<void>;
  stop(): Promise<void>;
}

interface MemberOptions extends Omit<LeadEachOptions, "keys"> {
  readonly task?: LeadEachTask;
  readonly provider?: LockProvider;
}

/** Processes that call `leadEach` on one backend. Disposing of them fails the test if a key had two tasks at once. */
export class Workers implements AsyncDisposable {
  readonly backend: LockProvider = memoryProvider();
  readonly members: Member[] = [];
  readonly warnings: LockEvents["warning"][] = [];
  startCount = 0;
  /** The longest time between two tasks of a key. */
  longestGapMs = 0;
  readonly #endedAt = new Map<string, number>();
  readonly #overlaps: string[] = [];

  get shares(): number[] {
    return this.members.map(({ keys }) => keys.size);
  }

  get ledKeys(): Set<string> {
    return new Set(this.members.flatMap(({ keys }) => [...keys]));
  }

  /** By default the provider wraps the memory backend, so that `close` treats it like a server. */
  async start(list: LeadEachOptions["keys"], memberOptions: MemberOptions = {}): Promise<Member> {
    const { task = untilStopped, provider = faulty({}, this.backend), ...options } = memberOptions;
    const locks = await createLocks(provider, { on: { warning: (warning) => this.warnings.push(warning) } });
    const [keys, controller] = [new Set<string>(), new AbortController()];
    const call = leadEach(locks, "sync", { keys: list, signal: controller.signal, ...options }, async (term, key) => {
      if (this.members.some((other) => other.keys.has(key))) this.#overlaps.push(key);
      this.startCount += 1;
      this.longestGapMs = Math.max(this.longestGapMs, performance.now() - (this.#endedAt.get(key) ?? Infinity));
      keys.add(key);
      try {
        await task(term, key);
      } finally {
        keys.delete(key);
        this.#endedAt.set(key, performance.now());
      }
    });
    const stop = async (): Promise<void> => {
      controller.abort();
      await call;
      this.members.splice(this.members.indexOf(member), 1);
    };
    const member: Member = { locks, keys, call, stop };
    this.members.push(member);
    return member;
  }

  async startMany(count: number, list: LeadEachOptions["keys"], options?: MemberOptions): Promise<void> {
    for (let started = 0; started < count; started++) await this.start(list, options);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.allSettled(this.members.flatMap(({ locks, call }) => [locks.close(), call]));
    if (this.#overlaps.length > 0) throw new Error(`These keys had two tasks at once: ${this.#overlaps.join()}`);
  }
}
