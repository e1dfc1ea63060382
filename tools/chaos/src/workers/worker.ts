import { setTimeout as sleep } from "node:timers/promises";
import { Random } from "@dlock/testbed/random";
import { type Event, now, type RegisterName } from "../history/event.js";
import type { History } from "../history/history.js";
import { StallMonitor } from "../history/stalls.js";
import { runBurst } from "./activities/burst.js";
import { LockChanges } from "./activities/lock-changes.js";
import { forceReleases } from "./activities/operator.js";
import { runSchedule } from "./activities/scheduler.js";
import { lockInTransactions } from "./activities/transactions.js";
import type { OpenedLocks } from "./backend-entry.js";
import { type CheckedLock, measureCertainMs, isExpiringSoon } from "./certainty.js";
import { IdHolder } from "./ids.js";
import { type AttemptPlan, planAttempt, planBatch, planLongHold, planRivals } from "./plan.js";
import { passThroughTicket } from "./tickets.js";
import type { SelfFault, WorkerConfig, WorkerCommand, WorkerMessage } from "./worker-config.js";
import { hasCode, type WorkerContext, type WorkerEvent } from "./worker-context.js";

type FaultCommand = Extract<WorkerCommand, { command: "strike" }>;

/**
 * The program of a worker process. It acquires locks, writes to the registers that they protect, and records every
 * event.
 */
export class Worker {
  readonly #config: WorkerConfig;
  readonly #random: Random;
  readonly #history: History;
  readonly #opened: OpenedLocks;
  readonly #context: WorkerContext;
  readonly #writes = new Map<number, (accepted: boolean) => void>();
  /** One signal for the whole process, as in a typical application. dlock must remove the listeners that it adds. */
  readonly #signal: AbortSignal;
  readonly #held = new Set<CheckedLock>();
  readonly #stalls: StallMonitor;
  #pendingFault: FaultCommand | undefined;
  #longHoldFraction: number | undefined;
  #isStopping = false;
  #attempts = 0;
  #writeCount = 0;

  constructor(config: WorkerConfig, history: History, opened: OpenedLocks, end: AbortSignal) {
    this.#signal = end;
    this.#config = config;
    this.#random = new Random(config.seed);
    this.#history = history;
    this.#opened = opened;
    this.#context = {
      config,
      opened,
      random: new Random(this.#random.fork()),
      record: (event) => this.#record(event),
      isStopping: () => this.#isStopping,
    };
    this.#stalls = new StallMonitor(
      (from, ts) => this.#record({ op: "stall", from, ts }),
      () => [...this.#held].some(isExpiringSoon),
    );
    const { locks } = opened;
    locks.on("contended", ({ key, owner }) => {
      // The owner identifies the attempt only if the attempt has its own queue entry.
      if (owner !== this.#config.proc) this.#record({ op: "wait", hold: owner, key });
      if (this.#pendingFault?.target === "waiter") {
        setTimeout(() => void this.#injectPendingFault("waiter"), this.#random.between(0, 20));
      }
    });
    locks.on("backendFailed", ({ error }) => this.#recordError(error));
    locks.on("renewFailed", ({ error }) => this.#recordError(error));
    locks.on("releaseFailed", ({ error }) => this.#recordError(error));
  }

  async work(): Promise<void> {
    const { loops, usesWholeApi, usesBatches } = this.#config;
    const activities = usesBatches
      ? [this.#loop(() => planBatch(this.#random, this.#config))]
      : Array.from({ length: loops }, () => this.#loop(() => this.#planAttempts()));
    if (usesWholeApi) {
      activities.push(
        this.#loop(() => [planLongHold(this.#random, this.#config)]),
        runSchedule(this.#context),
        forceReleases(this.#context),
        lockInTransactions(this.#context),
      );
    }
    await Promise.all(activities);
    this.#stalls.stop();
  }

  handleCommand(command: WorkerCommand): void {
    if (command.command === "leave") {
      this.#isStopping = true;
    } else if (command.command === "strike") {
      this.#pendingFault = command;
    } else if (command.command === "burst") {
      const bursts = command.bursts.map((burst) => runBurst(this.#context, burst));
      void Promise.all(bursts).then(() => sendToParent({ report: "settled" }));
    } else if (command.command === "mix") {
      this.#longHoldFraction = command.longHoldFraction;
    } else if (command.command === "spare") {
      this.#pendingFault = undefined;
    } else {
      this.#writes.get(command.id)?.(command.accepted);
      this.#writes.delete(command.id);
    }
  }

  #planAttempts(): readonly AttemptPlan[] {
    const plan = planAttempt(this.#random, this.#config, this.#longHoldFraction);
    return this.#config.usesWholeApi ? [...planRivals(this.#random, plan, this.#config.timeScaleMs), plan] : [plan];
  }

  async #loop(nextPlans: () => readonly AttemptPlan[]): Promise<void> {
    const idHolder = new IdHolder(this.#opened.locks, crypto.randomUUID(), this.#config.ttl);
    while (!this.#isStopping) {
      await Promise.all(nextPlans().map((plan) => this.#attempt(plan, idHolder)));
      await sleep(this.#random.between(0, 10));
    }
  }

  async #attempt(plan: AttemptPlan, idHolder: IdHolder): Promise<void> {
    this.#attempts += 1;
    const hold = `${this.#config.proc}.${this.#attempts}`;
    const { key, options, hasOwnQueueEntry } = plan;
    const { mode, limit, waitTimeout } = options;
    const renews = options.autoRenew;
    this.#record({
      op: "acquire",
      phase: "invoke",
      hold,
      key,
      mode,
      limit,
      waitTimeout,
      alone: hasOwnQueueEntry,
      renews,
    });
    const owner = hasOwnQueueEntry ? hold : this.#config.proc;
    let lock: CheckedLock;
    try {
      lock = await (plan.transfer === "id" ? idHolder.acquire(plan) : this.#acquire(plan, owner));
    } catch (error) {
      const phase = hasCode(error, "LOCK_BACKEND") ? "info" : "fail";
      this.#record({ op: "acquire", phase, hold, key, why: (error as Error).message });
      return;
    }
    const { signal } = lock;
    const onLost = (): void => {
      this.#record({ op: "lost", by: "signal", hold, key, why: (signal.reason as Error).message });
    };
    signal.addEventListener("abort", onLost);
    this.#record({ op: "acquire", phase: "ok", hold, key, token: String(lock.fencingToken) });
    this.#held.add(lock);
    // If the grant arrived late, the hold may expire before the next scheduled check for stalls.
    if (isExpiringSoon(lock)) this.#stalls.check();
    await this.#section(plan, hold, lock);
    this.#held.delete(lock);
    signal.removeEventListener("abort", onLost);
    this.#record({ op: "release", phase: "invoke", hold, key });
    const released = await lock.release();
    const failure = String(signal.reason).endsWith("when it was released") ? "lost" : "info";
    this.#record({ op: "release", phase: released ? "ok" : failure, hold, key, isAborted: signal.aborted });
  }

  async #acquire(plan: AttemptPlan, owner: string): Promise<CheckedLock> {
    const { locks } = this.#opened;
    const lock = await locks.acquire(plan.key, { ...plan.options, owner, signal: this.#signal });
    return plan.transfer === undefined ? lock : passThroughTicket(locks, lock, plan, owner);
  }

  async #section({ key, options, holdMs, writes }: AttemptPlan, hold: string, lock: CheckedLock): Promise<void> {
    const end = now() + holdMs;
    let hasEntered = false;
    const changes = new LockChanges(this.#context, lock, { hold, key, ttl: options.ttl, writes });
    do {
      // Read the time before the check, so that a successful check proves that the hold was certain at `ts`.
      const ts = now();
      const certain = measureCertainMs(lock, lock.ttl);
      if (certain === undefined) {
        this.#record({ op: "lost", by: "step", hold, key });
        return;
      }
      this.#record({ op: "claim", hold, key, ts, until: changes.isExtending ? ts : ts + certain });
      if (!hasEntered && !writes) sendToParent({ report: "read", hold });
      hasEntered = true;
      // A pause does the most harm here, between the check and the write that relies on it.
      if (this.#isFaultDue(key)) await this.#injectPendingFault("holder");
      if (writes && !changes.hasDowngraded) await this.#write(hold, key, lock);
      if (this.#config.usesWholeApi) changes.maybeChange();
      await sleep(Math.min(this.#random.between(5, 100), Math.max(0, end - now())));
    } while (now() < end && !lock.signal.aborted && !this.#isStopping);
  }

  async #write(hold: string, key: string, lock: CheckedLock): Promise<void> {
    const token = String(lock.fencingToken);
    const write = async (register: RegisterName): Promise<void> => {
      this.#record({ op: "write", phase: "invoke", hold, key, register });
      this.#writeCount += 1;
      const id = this.#writeCount;
      const accepted = new Promise<boolean>((resolve) => this.#writes.set(id, resolve));
      sendToParent({ report: "write", id, register, hold, key, token });
      this.#record({ op: "write", phase: (await accepted) ? "ok" : "fail", hold, key, register });
    };
    await Promise.all([write("fenced"), write("unfenced")]);
  }

  /** Long holds and new keys would attract most pauses, although no other worker takes them over in that time. */
  #isFaultDue(key: string): boolean {
    const strike = this.#pendingFault;
    if (strike?.target !== "holder") return false;
    const { exclusive, shared, limited } = this.#config.keys;
    return strike.selfFault.how !== "stop" || [...exclusive, ...shared, ...limited].includes(key);
  }

  async #injectPendingFault(target: FaultCommand["target"]): Promise<void> {
    const strike = this.#pendingFault;
    if (strike?.target !== target) return;
    this.#pendingFault = undefined;
    // Wait until the message has been sent, because a paused or killed process cannot send it.
    await new Promise<void>((resolve) => process.send?.({ report: "struck" } satisfies WorkerMessage, () => resolve()));
    this.#applyFault(strike.selfFault);
  }

  #applyFault(selfFault: SelfFault): void {
    if (selfFault.how === "block") {
      block(selfFault.ms);
    } else if (selfFault.how === "fill") {
      void this.#opened.fill?.(selfFault.ms);
    } else if (selfFault.how === "stutter") {
      void stutter(selfFault);
    } else if (selfFault.how === "kill") {
      this.#record({ op: "end", how: "killed" });
      process.kill(process.pid, "SIGKILL");
    } else {
      process.kill(process.pid, "SIGSTOP");
    }
  }

  #recordError(error: unknown): void {
    this.#record({ op: "trouble", what: error instanceof Error ? error.message : String(error) });
  }

  #record(body: WorkerEvent): void {
    this.#history.record({ ts: now(), proc: this.#config.proc, ...body } as Event);
  }
}

/** Blocks the event loop without a busy loop, which would take CPU time from the servers and the other workers. */
function block(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

/** Blocks the event loop repeatedly. In between, the loop runs briefly and handles pending I/O. */
async function stutter({ ms, each }: { readonly ms: number; readonly each: number }): Promise<void> {
  for (const end = now() + ms; now() < end; await sleep(each / 5)) block(each);
}

export function sendToParent(report: WorkerMessage): void {
  // Ignore errors. Sending fails if the parent has exited, and then this process is about to exit too.
  process.send?.(report, () => {});
}
