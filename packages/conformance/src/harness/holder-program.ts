import { isAbsolute } from "node:path";
import { pathToFileURL } from "node:url";
import { inspect } from "node:util";
import { createLocks } from "@dlock/core";
import type { AcquireOptions, FencingToken, Lock, Locks } from "@dlock/core";
import { once, type OnceOptions } from "@dlock/core/recipes";
import type { Peer } from "./harness.js";
import type {
  HolderResponse,
  HolderRequest,
  HolderCommands,
  SectionSpan,
  UncaughtReport,
  HoldReport,
} from "./holder-commands.js";

/** The program of a holder process. It executes commands that arrive over Node's IPC channel. */
class HolderProcess {
  readonly #peer: Peer;
  readonly #locks: Locks;
  #lock: Lock | undefined;
  #lastStep = 0n;
  #lost = false;

  constructor(peer: Peer, locks: Locks) {
    this.#peer = peer;
    this.#locks = locks;
  }

  async acquire(key: string, options: AcquireOptions): Promise<FencingToken> {
    const lock = await this.#locks.acquire(key, options);
    this.#lock = lock;
    this.#step(lock);
    return lock.fencingToken;
  }

  report(): HoldReport {
    return { lastStep: this.#lastStep, lost: this.#lost };
  }

  async release(): Promise<boolean> {
    return (await this.#lock?.release()) ?? false;
  }

  async contend(key: string, rounds: number): Promise<readonly SectionSpan[]> {
    const spans: SectionSpan[] = [];
    for (let round = 0; round < rounds; round++) {
      const span = await this.#locks.withLock(key, async (lock) => {
        const from = process.hrtime.bigint();
        await new Promise((resolve) => setTimeout(resolve, 1));
        return { token: lock.fencingToken, from, to: process.hrtime.bigint() };
      });
      spans.push(span);
    }
    return spans;
  }

  runOnce(key: string, options: OnceOptions, task: Parameters<HolderCommands["runOnce"]>[2]): Promise<boolean> {
    return new Promise((resolve, reject) => {
      const hang = (): Promise<never> => {
        resolve(true);
        return new Promise(() => {});
      };
      const ran = once(this.#locks, key, options, () => (task === "hangs" ? hang() : undefined));
      ran.then((outcome) => resolve(outcome !== undefined), reject);
    });
  }

  async leave(): Promise<void> {
    await this.#locks.close();
    await this.#peer.close();
  }

  #step(lock: Lock): void {
    try {
      // Read the time before the check. If the check passes, the hold was valid at this time.
      const at = process.hrtime.bigint();
      lock.throwIfLost();
      this.#lastStep = at;
      setTimeout(() => this.#step(lock), 1);
    } catch {
      this.#lost = true;
    }
  }
}

function execute(holder: HolderProcess, { command, args }: HolderRequest): unknown {
  switch (command) {
    case "acquire":
      return holder.acquire(...(args as [string, AcquireOptions]));
    case "contend":
      return holder.contend(...(args as [string, number]));
    case "runOnce":
      return holder.runOnce(...(args as Parameters<HolderCommands["runOnce"]>));
    case "report":
      return holder.report();
    case "release":
      return holder.release();
    case "leave":
      return holder.leave();
  }
}

async function main(): Promise<void> {
  const [module = "", ...args] = process.argv.slice(2);
  const specifier = isAbsolute(module) ? pathToFileURL(module).href : module;
  const { open } = (await import(specifier)) as { open: (...args: readonly string[]) => Promise<Peer> };
  const peer = await open(...args);
  // Core rightly warns of the pauses and expiries that the tests provoke, but the adapter's author can do nothing there.
  const holder = new HolderProcess(peer, await createLocks(peer.provider, { on: { warning() {} } }));
  const respond = (message: HolderResponse): void => {
    process.send?.(message);
  };
  // Exit with the parent, so that no holder process is left behind.
  const onOrphaned = (): void => process.exit(1);
  process.on("message", (request: HolderRequest) => {
    Promise.resolve(request)
      .then((accepted) => execute(holder, accepted))
      .then(
        (value) => {
          respond({ id: request.id, value });
          // Without the IPC channel, only a leaked handle can keep the process alive.
          if (request.command === "leave") process.off("disconnect", onOrphaned).disconnect?.();
        },
        (error: Error & { code?: string }) =>
          respond({ id: request.id, error: { code: error.code, message: error.message } }),
      );
  });
  process.on("disconnect", onOrphaned);
  process.send?.("ready");
}

// Report every uncaught error to the parent, whether it crashes this process or a handler swallows it.
process.on("uncaughtExceptionMonitor", (error) => {
  process.send?.({ uncaught: inspect(error) } satisfies UncaughtReport);
});

void main();
