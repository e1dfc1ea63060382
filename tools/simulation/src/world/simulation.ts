import { createLocks, type LockProvider, type Locks, type LocksOptions } from "@dlock/core";
import { Random } from "@dlock/testbed/random";
import { Link, type LinkFault } from "../backends/link.js";
import { simulatedProvider } from "../backends/provider.js";
import { Server, type ServerOptions } from "../backends/server.js";
import { Machine, Scheduler } from "../time/scheduler.js";
import { Trace } from "../time/trace.js";
import { type Fail, type Holder, Monitor } from "./monitor.js";

/** Two clocks may drift apart by 1 %, so each may be off by half of that. The extremes find the most. */
const clockRates = [0.995, 0.995, 1, 1.005, 1.005];
const maxSkewMs = 100;
const restartMs = 200;

/** How one client reaches the backend. */
export interface Route {
  readonly servers: readonly Server[];
  /** The number of servers that have to give the client a lock. */
  readonly needed: number;
  /** Makes the client's provider from one provider for each of the `servers`. */
  readonly combine: (members: readonly LockProvider[]) => LockProvider;
}

/** A simulated process. */
export interface Client extends Holder {
  readonly name: string;
  readonly locks: Locks;
  readonly random: Random;
}

export interface Violation {
  readonly check: string;
  readonly message: string;
  readonly key: string | undefined;
}

/** The world of one run: its machines, its network, and what has happened in it. */
export class Simulation {
  readonly random: Random;
  readonly scheduler: Scheduler = new Scheduler();
  readonly trace: Trace = new Trace(this.scheduler);
  readonly monitor: Monitor;
  readonly servers: Server[] = [];
  /** The faults that disturb the network at present. */
  readonly linkFaults: Set<LinkFault> = new Set();
  /** The indexes of all faults that the scenario has planned. */
  readonly plannedFaults: number[] = [];
  /** The indexes of the planned faults that take place; `undefined`: all do. */
  readonly chosenFaults: readonly number[] | undefined;
  /** The owners whose leases were given up with `expireIn`, which a quorum confirms without its minority. */
  readonly leftToExpire: Set<string> = new Set();
  readonly #clients: Client[] = [];
  readonly #onCrash = new Map<Machine, () => void>();
  #clientCount = 0;
  #violation: Violation | undefined;

  constructor(seed: number, chosenFaults: readonly number[] | undefined) {
    this.random = new Random(seed);
    this.chosenFaults = chosenFaults;
    this.monitor = new Monitor(this.trace, this.fail);
  }

  /** The true time in ms since the start of the run. */
  get now(): number {
    return this.scheduler.now;
  }

  /** The clients that have not crashed. */
  get clients(): readonly Client[] {
    return this.#clients.filter(({ machine }) => !machine.hasCrashed);
  }

  get violation(): Violation | undefined {
    return this.#violation;
  }

  readonly fail: Fail = (check, message, key) => {
    if (this.#violation !== undefined) return;
    this.#violation = { check, message, key };
    this.trace.add(`VIOLATION: ${message}`, key);
  };

  startServer(options: ServerOptions): Server {
    const machine = this.#machine(`server${this.servers.length + 1}`);
    const onChange = this.monitor.holdChanged.bind(this.monitor, machine);
    const server = new Server(machine, options, { random: this.#fork(), trace: this.trace, onChange });
    this.servers.push(server);
    return server;
  }

  /**
   * Runs the program in `count` new clients, and resolves when it has ended in all of them. A client that crashes is
   * replaced by another one, which starts the program from its beginning.
   */
  async runClients(
    backend: { route(): Route },
    count: number,
    options: LocksOptions,
    program: (client: Client) => Promise<void>,
  ): Promise<void> {
    const supervise = async (): Promise<void> => {
      for (;;) {
        const client = await this.startClient(backend.route(), options);
        if (await this.runOn(client, () => program(client))) return;
        await new Promise<void>((resolve) => this.scheduler.director.after(restartMs, resolve));
      }
    };
    await Promise.all(Array.from({ length: count }, supervise));
  }

  /** Runs `work` on the machine of a client. Resolves with false if the client crashes before it has ended. */
  runOn({ machine }: Client, work: () => Promise<void>): Promise<boolean> {
    return new Promise((resolve) => {
      // The scenario has to go on as the director, and not as the client.
      const end = (hasEnded: boolean): unknown => this.scheduler.director.after(0, () => resolve(hasEnded));
      this.#onCrash.set(machine, () => end(false));
      machine.after(0, () => {
        work().then(
          () => end(true),
          (error: unknown) => this.failWith(error),
        );
      });
    });
  }

  pause({ machine }: Client, ms: number): void {
    if (machine.isPaused) return;
    this.trace.add(`pauses ${machine.name} for ${ms.toFixed(0)} ms`);
    machine.pause(ms, () => this.monitor.resumed(machine));
  }

  crash({ machine }: Client): void {
    this.trace.add(`crashes ${machine.name}`);
    machine.crash();
    this.#onCrash.get(machine)?.();
  }

  /** Reports an error that no scenario expects. */
  failWith(error: unknown): void {
    this.fail("error", error instanceof Error ? (error.stack ?? error.message) : String(error));
  }

  async startClient({ servers, needed, combine }: Route, options: LocksOptions): Promise<Client> {
    this.#clientCount += 1;
    const name = `client${this.#clientCount}`;
    const machine = this.#machine(name);
    const random = this.#fork();
    const members = servers.map((server) =>
      simulatedProvider(new Link(machine, server, this.#fork(), this.linkFaults)),
    );
    // Without a listener, core prints its warnings.
    const locks = await createLocks(combine(members), { owner: name, on: { warning() {} }, ...options });
    locks.on("lost", (event) => this.monitor.checkReportedLoss(event));
    const client = { name, machine, servers, needed, locks, random };
    this.#clients.push(client);
    return client;
  }

  #machine(name: string): Machine {
    const error = { rate: this.random.pick(clockRates), skewMs: this.random.between(-maxSkewMs, maxSkewMs) };
    return new Machine(this.scheduler, name, error);
  }

  /** Each part has its own random numbers, so that a run changes little when a fault is left out. */
  #fork(): Random {
    return new Random(this.random.fork());
  }
}
