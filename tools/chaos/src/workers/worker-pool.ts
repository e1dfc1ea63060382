import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { removeOnExit, UncaughtErrors } from "@dlock/testbed";
import { type Event, now } from "../history/event.js";
import type { Registers } from "./registers.js";
import type { Burst, SelfFault, WorkerConfig, WorkerCommand, WorkerMessage } from "./worker-config.js";

const program = new URL("worker-main.js", import.meta.url);
/** How long a worker may take to exit after it has closed its locks. */
const exitTimeoutMs = 5_000;
const burstTimeoutMs = 180_000;

/** Controls one worker process from the campaign's process. */
export class WorkerProcess {
  readonly #child: ChildProcess;
  readonly #exited: Promise<unknown>;
  readonly proc: string;
  readonly #record: (event: Event) => void;
  #onInjected: () => void = () => {};
  #onSettled: () => void = () => {};
  #hasClosedLocks = false;
  /** True if the worker was killed deliberately. */
  #wasKilled = false;

  private constructor(config: WorkerConfig, registers: Registers, record: (event: Event) => void) {
    this.proc = config.proc;
    this.#record = record;
    const errors = UncaughtErrors.watch();
    this.#child = fork(program, [JSON.stringify(config)], { execArgv: [], env: { ...process.env, ...errors.env } });
    // A process that is paused by SIGSTOP cannot notice that its parent has exited, so it must be killed.
    const { pid } = this.#child;
    const cancelCleanup = pid === undefined ? () => {} : removeOnExit({ kind: "process", pid });
    this.#exited = once(this.#child, "exit").then(([code, signal]) => {
      cancelCleanup();
      // An uncaught error counts as a crash, even if the worker survived it or was killed later.
      const [uncaught] = errors.take();
      errors.close();
      if (uncaught === undefined && (code === 0 || this.#wasKilled)) return;
      record({ ts: now(), proc: config.proc, op: "end", how: "crashed", why: uncaught ?? String(code ?? signal) });
    });
    this.#child.on("message", (report: WorkerMessage) => {
      if (report.report === "struck") this.#onInjected();
      if (report.report === "settled") this.#onSettled();
      if (report.report === "read") registers.read(report.hold);
      if (report.report === "left") this.#hasClosedLocks = true;
      if (report.report !== "write") return;
      const { register, hold, key, token, id } = report;
      this.#send({ command: "took", id, accepted: registers.write({ register, hold, key, token }) });
    });
  }

  static async start(
    config: WorkerConfig,
    registers: Registers,
    record: (event: Event) => void,
  ): Promise<WorkerProcess> {
    const worker = new WorkerProcess(config, registers, record);
    await Promise.race([once(worker.#child, "message"), worker.#exited]);
    return worker;
  }

  /**
   * Makes the worker inject a fault into itself as soon as it holds or waits for a lock. Resolves with false if that
   * does not happen within 3 seconds.
   */
  async injectFault(target: "holder" | "waiter", selfFault: SelfFault): Promise<boolean> {
    const struck = new Promise<boolean>((resolve) => {
      this.#onInjected = () => resolve(true);
    });
    this.#wasKilled ||= selfFault.how === "kill";
    this.#send({ command: "strike", target, selfFault });
    if (await Promise.race([struck, sleep(3_000, false, { ref: false })])) return true;
    this.#send({ command: "spare" });
    // The worker may have paused itself just before the cancellation arrived. If so, resume it.
    this.#onInjected = () => setTimeout(() => this.continue(), 50);
    return false;
  }

  /** Resolves with true when all calls have settled, and with false if the worker exits or takes too long. */
  async runBursts(bursts: readonly Burst[]): Promise<boolean> {
    const settled = new Promise<boolean>((resolve) => {
      this.#onSettled = () => resolve(true);
    });
    this.#send({ command: "burst", bursts });
    return Promise.race([settled, this.#exited.then(() => false), sleep(burstTimeoutMs, false, { ref: false })]);
  }

  setLongHoldFraction(longHoldFraction: number): void {
    this.#send({ command: "mix", longHoldFraction });
  }

  get hasExited(): boolean {
    return this.#child.exitCode !== null || this.#child.signalCode !== null;
  }

  /** Sends SIGKILL, regardless of what the worker is doing. */
  kill(): void {
    this.#wasKilled = true;
    this.#child.kill("SIGKILL");
    this.#record({ ts: now(), proc: this.proc, op: "end", how: "killed" });
  }

  continue(): void {
    this.#child.kill("SIGCONT");
  }

  async waitForExit(): Promise<void> {
    await this.#exited;
  }

  /** Shuts the worker down gracefully. Resolves with false if it did not exit and had to be killed. */
  async shutDown(): Promise<boolean> {
    if (this.hasExited) return true;
    this.#send({ command: "leave" });
    const ended = await Promise.race([this.#exited.then(() => true), this.#waitUntilOverdue()]);
    if (!ended) {
      this.#wasKilled = true;
      this.#child.kill("SIGKILL");
      await this.#exited;
    }
    return ended;
  }

  /**
   * Resolves when the worker is overdue. It gets a minute to finish its critical sections and close its locks, but must
   * exit soon after that.
   */
  async #waitUntilOverdue(): Promise<false> {
    const deadline = now() + 60_000;
    while (!this.#hasClosedLocks && now() < deadline) await sleep(50, undefined, { ref: false });
    return sleep(exitTimeoutMs, false, { ref: false });
  }

  #send(command: WorkerCommand): void {
    if (this.#child.connected) this.#child.send(command, () => {});
  }
}

/** The workers of a campaign. Faults that kill a worker call `replace` when they are healed. */
export class WorkerPool {
  readonly #start: (index: number) => Promise<WorkerProcess>;
  readonly #processes: WorkerProcess[] = [];

  private constructor(start: (index: number) => Promise<WorkerProcess>) {
    this.#start = start;
  }

  static async of(size: number, start: (index: number) => Promise<WorkerProcess>): Promise<WorkerPool> {
    const workers = new WorkerPool(start);
    workers.#processes.push(...(await Promise.all(Array.from({ length: size }, (_, index) => start(index)))));
    return workers;
  }

  get processes(): readonly WorkerProcess[] {
    return this.#processes;
  }

  async replace(worker: WorkerProcess): Promise<void> {
    await worker.waitForExit();
    const index = this.#processes.indexOf(worker);
    // Two faults may have killed the same worker, in which case the first has already replaced it.
    if (index < 0) return;
    this.#processes[index] = await this.#start(index);
  }

  /** Shuts all workers down. Resolves with the number of workers that had to be killed. */
  async shutDown(): Promise<number> {
    const ended = await Promise.all(this.#processes.map((worker) => worker.shutDown()));
    return ended.filter((hasExited) => !hasExited).length;
  }
}
