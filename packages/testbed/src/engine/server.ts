import type { Clock } from "../machine/clock.js";
import { until, settledWithin } from "../processes/until.js";
import type { Engine, ServerInstance, Program } from "./engine.js";
import { recordServer } from "./run-record.js";

const timeoutMs = 90_000;

/** The verdict recognizes this error by its name, and reruns the tests that needed the server. */
export class ServerStartError extends Error {
  override readonly name = "ServerStartError";
  /** False if the server was still running, but did not become ready in time. */
  readonly hasExited: boolean;

  constructor(message: string, hasExited: boolean, cause: unknown) {
    super(message, { cause });
    this.hasExited = hasExited;
  }
}

/** A server that the testbed started, with methods for injecting process faults. */
export class Server {
  readonly #instance: ServerInstance;
  readonly #name: string;
  readonly #isReady: () => Promise<boolean>;

  private constructor(instance: ServerInstance, name: string, isReady: () => Promise<boolean>) {
    this.#instance = instance;
    this.#name = name;
    this.#isReady = isReady;
  }

  /**
   * Starts a server and polls `isReady` until it returns true. If the server exits or the wait times out, the error
   * includes the last lines of its log.
   */
  static async start(engine: Engine, program: Program, isReady: () => Promise<boolean>): Promise<Server> {
    const server = new Server(await engine.prepare(program), program.software.backend, isReady);
    try {
      await server.#run();
    } catch (error) {
      await server.stop();
      throw error;
    }
    recordServer(program.software.backend, engine.title);
    return server;
  }

  /**
   * The server's movable wall clock. It is `undefined` unless the server was started with `clock: true` on Linux with
   * libfaketime, outside a container. Tests that need it use `clockOrSkip` from the kit.
   */
  get clock(): Clock | undefined {
    return this.#instance.clock;
  }

  /** Resolves with true until the server process exits. */
  isRunning(): Promise<boolean> {
    return this.#instance.isRunning();
  }

  /** Sends SIGKILL and resolves once the server has exited. */
  kill(): Promise<void> {
    return this.#withTimeout("killing", this.#instance.kill());
  }

  /** Sends SIGSTOP, which freezes the server but leaves its connections open. */
  pause(): Promise<void> {
    return this.#withTimeout("pausing", this.#instance.pause());
  }

  /** Sends SIGCONT. */
  resume(): Promise<void> {
    return this.#withTimeout("resuming", this.#instance.resume());
  }

  /** Kills the server if it is running, and starts it again at the same address. Resolves once it is ready. */
  async restart({ keepData }: { readonly keepData: boolean }): Promise<void> {
    await this.kill();
    if (!keepData) await this.#withTimeout("wiping", this.#instance.wipe());
    await this.#run();
  }

  /** Kills the server and removes its data. */
  stop(): Promise<void> {
    return this.#withTimeout("removing", this.#instance.remove());
  }

  /** Resolves with the server's whole log. */
  log(): Promise<string> {
    return this.#instance.log();
  }

  #withTimeout(action: string, work: Promise<void>): Promise<void> {
    return settledWithin(timeoutMs, work, `${action} ${this.#name}`);
  }

  async #run(): Promise<void> {
    await this.#instance.run();
    const checkReady = async (): Promise<boolean> => {
      if (!(await this.#instance.isRunning())) throw new Error(`${this.#name} ended`);
      return this.#isReady();
    };
    try {
      await until(checkReady, timeoutMs, () => `${this.#name} did not become ready`);
    } catch (error) {
      const lastLines = (await this.log()).trim().split("\n").slice(-20).join("\n");
      const message = `${(error as Error).message}; the end of its log:\n${lastLines}`;
      throw new ServerStartError(message, !(await this.#instance.isRunning()), error);
    }
  }
}

/** Stops every server even if some fail to stop, and then rejects with the first error. */
export async function stopAll(servers: readonly { stop(): Promise<void> }[]): Promise<void> {
  const results = await Promise.allSettled(servers.map((server) => server.stop()));
  for (const result of results) if (result.status === "rejected") throw result.reason;
}
