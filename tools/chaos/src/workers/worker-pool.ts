import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { removeOnExit, UncaughtErrors } from "@dlock/testbed";
import { type Event, now } from "../history/event.js";
import type { Registers } from "./register.js";
import type { SelfFault, WorkerConfig, WorkerCommand, WorkerMessage } from "./worker-config.js";

const program = new URL("worker.js", import.meta.url);
/** Time in ms within which a worker must end by itself after it has closed its locks. */
const timeout = 5_000;

/** A worker process, as the campaign sees it: it can be told to fail, and be killed. */
export class WorkerProcess {
  readonly #child: ChildProcess;
  readonly #gone: Promise<unknown>;
  readonly #proc: string;
  readonly #record: (event: Event) => void;
  #struck: () => void = () => {};
  #left = false;
  /** True if it was killed on purpose. */
  #killed = false;

  private constructor(config: WorkerConfig, registers: Registers, record: (event: Event) => void) {
    this.#proc = config.proc;
    this.#record = record;
    const errors = UncaughtErrors.watch();
    this.#child = fork(program, [JSON.stringify(config)], { execArgv: [], env: { ...process.env, ...errors.env } });
    // A stopped process would not notice that its parent is gone.
    const { pid } = this.#child;
    const forget = pid === undefined ? () => {} : removeOnExit({ kind: "process", pid });
    this.#gone = once(this.#child, "exit").then(([code, signal]) => {
      forget();
      // An uncaught error counts, also if the worker lived on or was killed after it.
      const [uncaught] = errors.take();
      errors.close();
      if (uncaught === undefined && (code === 0 || this.#killed)) return;
      record({ ts: now(), proc: config.proc, op: "end", how: "crashed", why: uncaught ?? String(code ?? signal) });
    });
    this.#child.on("message", (report: WorkerMessage) => {
      if (report.report === "struck") this.#struck();
      if (report.report === "read") registers.read(report.hold);
      if (report.report === "left") this.#left = true;
      if (report.report !== "write") return;
      const { register, hold, key, token, id } = report;
      this.#send({ command: "took", id, accepted: registers.take({ register, hold, key, token }) });
    });
  }

  static async start(
    config: WorkerConfig,
    registers: Registers,
    record: (event: Event) => void,
  ): Promise<WorkerProcess> {
    const worker = new WorkerProcess(config, registers, record);
    await Promise.race([once(worker.#child, "message"), worker.#gone]);
    return worker;
  }

  /** Lets the worker cause a fault in itself as soon as it holds a lock, or waits for one. Resolves with false if that did not happen within 3 s. */
  async strike(target: "holder" | "waiter", selfFault: SelfFault): Promise<boolean> {
    const struck = new Promise<boolean>((resolve) => (this.#struck = () => resolve(true)));
    this.#killed ||= selfFault.how === "kill";
    this.#send({ command: "strike", target, selfFault });
    if (await Promise.race([struck, sleep(3_000, false, { ref: false })])) return true;
    this.#send({ command: "spare" });
    // The worker may have begun just before the command was cancelled.
    this.#struck = () => setTimeout(() => this.continue(), 50);
    return false;
  }

  /** Sets the share of long holds. */
  mix(long: number): void {
    this.#send({ command: "mix", long });
  }

  get isGone(): boolean {
    return this.#child.exitCode !== null || this.#child.signalCode !== null;
  }

  /** Sends SIGKILL, whatever the worker does at this moment. */
  kill(): void {
    this.#killed = true;
    this.#child.kill("SIGKILL");
    this.#record({ ts: now(), proc: this.#proc, op: "end", how: "killed" });
  }

  continue(): void {
    this.#child.kill("SIGCONT");
  }

  /** Resolves when the process has ended. */
  async gone(): Promise<void> {
    await this.#gone;
  }

  /** Ends the worker in an orderly way. Resolves with true if the process ended by itself. */
  async leave(): Promise<boolean> {
    if (this.isGone) return true;
    this.#send({ command: "leave" });
    const ended = await Promise.race([this.#gone.then(() => true), this.#stuck()]);
    if (!ended) {
      this.#killed = true;
      this.#child.kill("SIGKILL");
      await this.#gone;
    }
    return ended;
  }

  /** Its sections may take their time. After it has closed its locks, the process must end soon. */
  async #stuck(): Promise<false> {
    const latest = now() + 60_000;
    while (!this.#left && now() < latest) await sleep(50, undefined, { ref: false });
    return sleep(timeout, false, { ref: false });
  }

  #send(command: WorkerCommand): void {
    if (this.#child.connected) this.#child.send(command, () => {});
  }
}

/** All workers of a campaign. A worker that was killed is replaced. */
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
    await worker.gone();
    const index = this.#processes.indexOf(worker);
    // Already replaced: two faults may have ended the same worker.
    if (index < 0) return;
    this.#processes[index] = await this.#start(index);
  }

  /** Ends all workers. Resolves with the number of those that did not end by themselves. */
  async leave(): Promise<number> {
    const ended = await Promise.all(this.#processes.map((worker) => worker.leave()));
    return ended.filter((one) => !one).length;
  }
}
