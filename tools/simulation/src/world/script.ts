import { type AcquireOptions, isLockError, type Lock, type LockErrorCode, type Locks, type Signal } from "@dlock/core";
import type { Random } from "@dlock/testbed/random";
import type { Hold } from "../backends/key-state.js";
import type { Disturbance, LinkFault, Operation } from "../backends/link.js";
import type { ServerOptions } from "../backends/server.js";
import { sleep } from "../time/globals.js";
import { type Backend, type BackendKind, startBackend } from "./backend.js";
import type { Scenario } from "./scenario.js";
import type { Client, Simulation } from "./simulation.js";

/** The default ttl of a script's clients. Scripts ask for both shorter and longer times. */
export const defaultTtl = 6_000;
export const backendTimeout = 3_000;
/** Core retries a failed request at least this often. */
export const maxBackoffMs = 1_000;
/** The time for a few round trips. */
export const latencyMs = 30;
const maxPollDelayMs = 200;

export const refused: Disturbance = { isRefused: true };
export const silent: Disturbance = { requestDelayMs: Infinity };
export const repliesLost: Disturbance = { replyDelayMs: Infinity };

/**
 * Makes a scenario whose only faults are those that `steps` causes, so that it knows when each event is due. The steps
 * run on the true clock, and reach a client only through `script.call`.
 */
export function scripted(
  kinds: readonly BackendKind[],
  steps: (script: Script, first: Client, second: Client, third: Client) => Promise<void>,
  serverOptions: Partial<ServerOptions> = {},
): Scenario {
  return async (simulation) => {
    const options = { sessionTimeoutMs: defaultTtl, ...serverOptions };
    const backend = startBackend(simulation, simulation.random.pick(kinds), options);
    const route = backend.route();
    const start = (): Promise<Client> => simulation.startClient(route, { ttl: defaultTtl, backendTimeout });
    await steps(new Script(simulation, backend), await start(), await start(), await start());
  };
}

/** The steps and checks of a scripted scenario. Each `expected` is a statement that has to be true. */
export class Script {
  readonly simulation: Simulation;
  readonly backend: Backend;
  readonly random: Random;

  constructor(simulation: Simulation, backend: Backend) {
    this.simulation = simulation;
    this.backend = backend;
    this.random = simulation.random;
  }

  get now(): number {
    return this.simulation.now;
  }

  /** How long a free lock may take to reach a waiter, apart from latency. */
  get wakeUpMs(): number {
    const { servers } = this.backend;
    return servers.length === 1 && servers[0]?.options.hasQueue ? 0 : maxPollDelayMs * Math.min(2, servers.length);
  }

  /** Returns a duration below the default ttl and one above it. */
  durations(): readonly [number, number] {
    return [600 + this.random.below(2_000), 35_000 + this.random.below(10_000)];
  }

  /** Runs `work` on the machine of a client, and passes its outcome back to the script. */
  async call<Result>({ machine, locks }: Client, work: (locks: Locks) => Result | Promise<Result>): Promise<Result> {
    await new Promise<void>((resolve) => machine.after(0, resolve));
    try {
      return await work(locks);
    } finally {
      await new Promise<void>((resolve) => this.simulation.scheduler.director.after(0, resolve));
    }
  }

  acquire(client: Client, key: string, options?: AcquireOptions): Promise<Lock> {
    return this.call(client, (locks) => locks.acquire(key, options));
  }

  release(client: Client, lock: Pick<Lock, "release">): Promise<boolean> {
    return this.call(client, () => lock.release());
  }

  aborted(signal: Signal): Promise<void> {
    return new Promise((resolve) => {
      if (signal.aborted) resolve();
      else signal.addEventListener("abort", () => this.simulation.scheduler.director.after(0, resolve));
    });
  }

  /** Disturbs a client's requests, or `only` those of one kind. Resolves when that ends after `ms`. */
  async disturb(client: Client, ms: number, disturbance: Disturbance, only?: Operation): Promise<void> {
    const { linkFaults, trace } = this.simulation;
    const fault: LinkFault = (link, operation) =>
      link.client === client.machine && operation === (only ?? operation) ? disturbance : undefined;
    const effect = Object.entries(disturbance).flat().join(" ");
    trace.add(`for ${ms.toFixed(0)} ms: disturbs ${only ?? "all"} requests of ${client.name}: ${effect}`);
    linkFaults.add(fault);
    await sleep(ms);
    linkFaults.delete(fault);
  }

  /** Returns the holds of a key on all servers. */
  holds(key: string): readonly Hold[] {
    return this.backend.servers.flatMap((server) => server.holdsOf(key));
  }

  /** Removes holds from the servers without telling their owners. */
  evict(holds: readonly Hold[]): void {
    for (const server of this.backend.servers) {
      for (const { claimant } of holds) server.remove(claimant, "evicted");
    }
  }

  /** Returns the time until the last server would let the key's lease expire. */
  leaseMs(key: string): number {
    const remaining = this.backend.servers.flatMap((server) => server.inspect(key).holders);
    return Math.max(0, ...remaining.map(({ expiresIn = 0 }) => expiresIn));
  }

  expect(expected: string, isTrue: boolean): void {
    if (!isTrue) this.simulation.fail("outcome", `expected: ${expected}`);
  }

  /** Allows for latency, for the drift of the clocks, and for the 1 % by which core ends a lease early. */
  expectMs(expected: string, actualMs: number, minMs: number, maxMs: number = minMs): void {
    if (actualMs >= 0.975 * minMs - latencyMs && actualMs <= 1.011 * maxMs + latencyMs) return;
    const times = `${actualMs.toFixed(0)} ms instead of ${minMs.toFixed(0)} to ${maxMs.toFixed(0)}`;
    this.simulation.fail("timing", `expected: ${expected} (${times})`);
  }

  /** Checks that the event takes between `minMs` and `maxMs` from now, and resolves with its result. */
  async expectAfter<Result>(
    expected: string,
    event: Promise<Result>,
    minMs: number,
    maxMs: number = minMs,
  ): Promise<Result> {
    const since = this.now;
    const check = (): void => this.expectMs(expected, this.now - since, minMs, maxMs);
    const overdue = this.simulation.scheduler.director.after(2 * (maxMs + latencyMs), check);
    const result = await event;
    overdue.cancel();
    check();
    return result;
  }

  /** Checks that the call rejects with this code or reason, between `minMs` and `maxMs` from now. */
  async expectError(
    expected: string,
    call: Promise<unknown>,
    error: LockErrorCode | Error,
    minMs: number,
    maxMs: number = minMs,
  ): Promise<void> {
    const outcome = call.then(
      () => "no error",
      (thrown: unknown) => (isLockError(thrown) ? thrown.code : thrown),
    );
    const actual = await this.expectAfter(expected, outcome, minMs, maxMs);
    this.expect(`${expected} (${String(actual)} instead of ${String(error)})`, actual === error);
  }

  /** Checks that the servers keep the key for `minMs`, and that a majority has freed it after `maxMs`. */
  async expectHeldFor(expected: string, key: string, minMs: number, maxMs: number = minMs): Promise<void> {
    const freed = new Promise<void>((resolve) => {
      const check = (): void => {
        const { servers } = this.backend;
        if (servers.filter((server) => server.holdsOf(key).length === 0).length <= servers.length / 2) return;
        stopListening();
        this.simulation.scheduler.director.after(0, resolve);
      };
      const stopListening = this.simulation.monitor.onChange(check);
      check();
    });
    await this.expectAfter(expected, freed, minMs, maxMs);
    // The next step must not meet the requests that follow the end of a hold.
    await sleep(latencyMs);
  }

  /** Checks that the client has no hold and no queue entry after `ms`. */
  async expectNothingLeft(expected: string, { machine }: Client, ms = 0): Promise<void> {
    await sleep(1.011 * ms + latencyMs);
    const left = this.backend.servers.flatMap(({ claimants }) => claimants).find(({ client }) => client === machine);
    if (left !== undefined) this.simulation.fail("cleanup", `expected: ${expected} (${left.label})`, left.request.key);
  }
}
