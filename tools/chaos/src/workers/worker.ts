import { setTimeout as sleep } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import type { Lock, LockError, LockProvider } from "@dlock/core";
import { Random } from "@dlock/testbed/random";
import { type Event, now, type RegisterName } from "../history/event.js";
import { History } from "../history/history.js";
import { StallWatch } from "../history/stalls.js";
import { type Opened, openLocks } from "./backend-entry.js";
import { certainty, isEnding } from "./certainty.js";
import { addDefect, openBackend } from "./defect.js";
import { Listeners } from "./listeners.js";
import { type AttemptPlan, planAttempt } from "./plan.js";
import { passThroughTicket } from "./tickets.js";
import type { SelfFault, WorkerConfig, WorkerCommand, WorkerMessage } from "./worker-config.js";

type Strike = Extract<WorkerCommand, { command: "strike" }>;
type Body<Value> = Value extends Event ? Omit<Value, "proc" | "ts"> & { readonly ts?: number } : never;

/** The program of a worker process. It takes locks, writes to the registers that they protect, and records everything that it does and sees. */
class Worker {
  readonly #config: WorkerConfig;
  readonly #random: Random;
  readonly #history: History;
  readonly #opened: Opened;
  readonly #writes = new Map<number, (accepted: boolean) => void>();
  /** One signal for the whole process, as applications have it. Code that listens to it must remove its listeners. */
  readonly #end: AbortSignal;
  readonly #held = new Set<Lock>();
  readonly #stalls: StallWatch;
  #strike: Strike | undefined;
  #long: number | undefined;
  #leaving = false;
  #attempts = 0;
  #written = 0;

  constructor(config: WorkerConfig, history: History, opened: Opened, end: AbortSignal) {
    this.#end = end;
    this.#config = config;
    this.#random = new Random(config.seed);
    this.#history = history;
    this.#opened = opened;
    this.#stalls = new StallWatch(
      (from, ts) => this.#record({ op: "stall", from, ts }),
      () => [...this.#held].some(isEnding),
    );
    const { locks } = opened;
    locks.on("contended", ({ key, owner }) => {
      // The owner is the name of the attempt if the attempt has a place in the queue of its own.
      if (owner !== this.#config.proc) this.#record({ op: "wait", hold: owner, key });
      if (this.#strike?.target === "waiter") setTimeout(() => void this.#hit("waiter"), this.#random.between(0, 20));
    });
    locks.on("backendFailed", ({ error }) => this.#trouble(error));
    locks.on("renewFailed", ({ error }) => this.#trouble(error));
    locks.on("releaseFailed", ({ error }) => this.#trouble(error));
  }

  async work(): Promise<void> {
    await Promise.all(Array.from({ length: this.#config.loops }, () => this.#loop()));
    this.#stalls.stop();
  }

  hear(command: WorkerCommand): void {
    if (command.command === "leave") this.#leaving = true;
    else if (command.command === "strike") this.#strike = command;
    else if (command.command === "mix") this.#long = command.long;
    else if (command.command === "spare") this.#strike = undefined;
    else {
      this.#writes.get(command.id)?.(command.accepted);
      this.#writes.delete(command.id);
    }
  }

  async #loop(): Promise<void> {
    while (!this.#leaving) {
      const plan = planAttempt(this.#random, this.#config, this.#long);
      await this.#attempt(plan, `${this.#config.proc}.${++this.#attempts}`);
      await sleep(this.#random.between(0, 10));
    }
  }

  async #attempt(plan: AttemptPlan, hold: string): Promise<void> {
    const { key, options, alone } = plan;
    const { mode, limit, waitTimeout } = options;
    const renews = options.autoRenew;
    this.#record({ op: "acquire", phase: "invoke", hold, key, mode, limit, waitTimeout, alone, renews });
    const { locks } = this.#opened;
    const owner = alone ? hold : this.#config.proc;
    let lock: Lock;
    try {
      lock = await locks.acquire(key, { ...options, owner, signal: this.#end });
      if (this.#config.usesTickets && plan.writes) lock = await passThroughTicket(locks, lock, plan, owner);
    } catch (error) {
      // The errors of an earlier release are of its own classes.
      const phase = (error as LockError).code === "LOCK_BACKEND" ? "info" : "fail";
      this.#record({ op: "acquire", phase, hold, key, why: (error as Error).message });
      return;
    }
    const { signal } = lock;
    const told = (): void => {
      this.#record({ op: "lost", by: "signal", hold, key, why: (signal.reason as Error).message });
    };
    signal.addEventListener("abort", told);
    this.#record({ op: "acquire", phase: "ok", hold, key, token: String(lock.fencingToken) });
    this.#held.add(lock);
    // A grant that came late may end before the next look.
    if (isEnding(lock)) this.#stalls.look();
    await this.#section(plan, hold, lock);
    this.#held.delete(lock);
    signal.removeEventListener("abort", told);
    this.#record({ op: "release", phase: "invoke", hold, key });
    const released = await lock.release();
    this.#record({ op: "release", phase: released ? "ok" : "info", hold, key });
  }

  async #section({ key, holdFor, writes }: AttemptPlan, hold: string, lock: Lock): Promise<void> {
    const end = now() + holdFor;
    let entered = false;
    do {
      // Read before the check: the hold was certain at this moment if the check succeeds.
      const ts = now();
      const certain = certainty(lock, lock.ttl);
      if (certain === undefined) {
        this.#record({ op: "lost", by: "step", hold, key });
        return;
      }
      this.#record({ op: "claim", hold, key, ts, until: ts + certain });
      if (!entered && !writes) say({ report: "read", hold });
      entered = true;
      // Between the check and the write that relies on it a pause does the most harm.
      if (this.#strike?.target === "holder") await this.#hit("holder");
      if (writes) await this.#write(hold, key, lock);
      await sleep(Math.min(this.#random.between(5, 100), Math.max(0, end - now())));
    } while (now() < end && !lock.signal.aborted && !this.#leaving);
  }

  async #write(hold: string, key: string, lock: Lock): Promise<void> {
    const token = String(lock.fencingToken);
    const write = async (register: RegisterName): Promise<void> => {
      this.#record({ op: "write", phase: "invoke", hold, key, register });
      const id = ++this.#written;
      const accepted = new Promise<boolean>((resolve) => this.#writes.set(id, resolve));
      say({ report: "write", id, register, hold, key, token });
      this.#record({ op: "write", phase: (await accepted) ? "ok" : "fail", hold, key, register });
    };
    await Promise.all([write("fenced"), write("unfenced")]);
  }

  async #hit(target: Strike["target"]): Promise<void> {
    const strike = this.#strike;
    if (strike?.target !== target) return;
    this.#strike = undefined;
    // Waits until the message is sent, because nothing is sent any more when the process stands still.
    await new Promise<void>((resolve) => process.send?.({ report: "struck" } satisfies WorkerMessage, () => resolve()));
    this.#suffer(strike.selfFault);
  }

  #suffer(selfFault: SelfFault): void {
    if (selfFault.how === "block") return block(selfFault.ms);
    if (selfFault.how === "fill") return void this.#opened.fill?.(selfFault.ms);
    if (selfFault.how === "stutter") return void stutter(selfFault);
    if (selfFault.how === "kill") this.#record({ op: "end", how: "killed" });
    process.kill(process.pid, selfFault.how === "kill" ? "SIGKILL" : "SIGSTOP");
  }

  #trouble(error: unknown): void {
    this.#record({ op: "trouble", what: error instanceof Error ? error.message : String(error) });
  }

  #record(body: Body<Event>): void {
    this.#history.record({ ts: now(), proc: this.#config.proc, ...body } as Event);
  }
}

/** Blocks the event loop. A busy loop would also take a processor from the servers and the other workers. */
function block(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

/** Between the blocked times the event loop runs for a moment and handles what has arrived. */
async function stutter({ ms, each }: { readonly ms: number; readonly each: number }): Promise<void> {
  for (const end = now() + ms; now() < end; await sleep(each / 5)) block(each);
}

function say(report: WorkerMessage): void {
  // The parent may be gone. Then this process ends soon.
  process.send?.(report, () => {});
}

async function main(): Promise<void> {
  const config = JSON.parse(process.argv[2] ?? "") as WorkerConfig;
  const history = new History(config.folder, config.proc);
  // A worker whose parent process has ended is of no use.
  const orphaned = (): void => process.exit(1);
  process.on("disconnect", orphaned);
  let worker: Worker | undefined;
  process.on("message", (command: WorkerCommand) => worker?.hear(command));
  const end = new AbortController();
  const listeners = await Listeners.of(end.signal);
  const broken: LockProvider | undefined = config.defect && addDefect(await openBackend(config.entry), config.defect);
  const opened = await openLocks(config.entry, {}, broken);
  // A worker lives for seconds, in which the optimizing compiler costs more processor time than it saves. Only now, because with a flag of V8
  // Node has to compile its own modules as well.
  setFlagsFromString("--no-opt");
  worker = new Worker(config, history, opened, end.signal);
  say({ report: "ready" });
  await worker.work();
  await opened.close();
  const left = listeners.left();
  if (left !== undefined) history.record({ ts: now(), proc: config.proc, op: "end", how: "heard", why: left });
  say({ report: "left" });
  // From now on the process stays alive only because of something that was not closed.
  process.off("disconnect", orphaned).disconnect?.();
}

void main();
