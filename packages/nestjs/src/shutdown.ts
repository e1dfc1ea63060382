import type { BackendSource, LocksOptions } from "@dlock/core";
import type { ModulesContainer } from "@nestjs/core";
import { findProviders } from "./find-providers.js";
import type { MethodRunner } from "./method-runner.js";

/** The modules that are known to disconnect in `onApplicationShutdown`. */
const ormModules = new Set(["TypeOrmCoreModule", "MongooseCoreModule", "SequelizeCoreModule", "MikroOrmCoreModule"]);

/** `@dlock/mongodb` maps a provider, and the client that it shares, to the objects whose `close()` disconnects it. */
const sharedClientsKey = Symbol.for("dlock.sharedClients");
const globals = globalThis as { [sharedClientsKey]?: WeakMap<object, () => readonly unknown[]> };

interface ShutdownOptions extends Pick<LocksOptions, "closeProvider"> {
  readonly backend?: BackendSource | undefined;
  readonly afterClose?: (() => unknown) | undefined;
}

/** Closes the locks after the application's last hook, but before the clients that locks and locked methods need. */
export class Shutdown {
  readonly #runner: MethodRunner;
  readonly #modules: ModulesContainer;
  readonly #backend: BackendSource | undefined;
  readonly #isProviderOwned: boolean;
  /** The steps that run once the locks are closed. */
  readonly #disconnects: (() => unknown)[] = [];
  readonly #finished = new AbortController();
  #locksClosed: Promise<void> | undefined;

  constructor(
    runner: MethodRunner,
    modules: ModulesContainer,
    { backend, closeProvider, afterClose }: ShutdownOptions,
  ) {
    this.#runner = runner;
    this.#modules = modules;
    this.#backend = backend;
    this.#isProviderOwned = closeProvider === true;
    if (afterClose !== undefined) this.#disconnects.push(afterClose);
  }

  /** Precedes every other shutdown hook. */
  begin(): void {
    this.#runner.warnOfFailuresFromNow();
    // `finish` closes the locks again, and reports the same error.
    this.#runner.closeLocksAfterGrace(this.#finished.signal).catch(() => {});
    // Nest may disconnect an ORM before it stops a queue's workers. Hooks run in sequence, so waiting would not help.
    for (const orm of findProviders(this.#modules, ({ name }) => ormModules.has(name))) {
      this.#intercept(orm, "onApplicationShutdown", (disconnect) => {
        this.#disconnects.push(disconnect);
      });
    }
    for (const client of this.#sharedClients()) {
      // Closing the locks includes closing this provider, so the two would wait for each other.
      if (client === this.#backend && this.#isProviderOwned) continue;
      this.#intercept(client, "close", (close) => this.#closeLocks(true).then(close));
    }
  }

  /** Follows every other shutdown hook. */
  async finish(): Promise<void> {
    const results = await Promise.allSettled([this.#closeLocks(this.#disconnects.length > 0)]);
    this.#finished.abort();
    const disconnects = await Promise.allSettled(this.#disconnects.splice(0).map(async (disconnect) => disconnect()));
    const failure = [...results, ...disconnects].find((result) => result.status === "rejected");
    if (failure !== undefined) throw failure.reason;
  }

  #closeLocks(isBeforeClient: boolean): Promise<void> {
    const drained = isBeforeClient ? this.#runner.drainLockedCalls() : Promise.resolve();
    this.#locksClosed ??= drained.then(() => this.#runner.closeLocks());
    return this.#locksClosed;
  }

  /** Returns the application's objects without which the locks cannot be released. */
  #sharedClients(): ReadonlySet<unknown> {
    const backend = this.#backend;
    const isProvider = typeof backend === "object" && backend !== null && "claim" in backend;
    if (!isProvider) return new Set();
    // A combinator hides its members, so the clients are also looked up among the application's providers.
    const wrappers = [...this.#modules.values()].flatMap(({ providers }) => [...providers.values()]);
    const candidates = [backend, ...wrappers.map(({ instance }) => instance as object)];
    return new Set([backend, ...candidates.flatMap((each) => globals[sharedClientsKey]?.get(each)?.() ?? [])]);
  }

  /** Until the shutdown has finished, passes each call of the method to `schedule`, which decides when it runs. */
  #intercept(target: unknown, method: string, schedule: (call: () => unknown) => unknown): void {
    const original: unknown = Reflect.get(Object(target), method);
    if (typeof original !== "function") return;
    // A proxy keeps the properties of the original, such as those of a spy.
    const intercepted = new Proxy(original, {
      apply: (_, self, args): unknown => {
        const call = (): unknown => Reflect.apply(original, self, args);
        return this.#finished.signal.aborted ? call() : schedule(call);
      },
    });
    Reflect.set(Object(target), method, intercepted);
  }
}
