import { setTimeout as sleep } from "node:timers/promises";
import type { Server } from "@dlock/testbed";
import type { Fault, Heal } from "../../faults/fault.js";

/** Restarts a server that has exited unexpectedly, as a service manager would. */
export class Supervisor {
  readonly #server: Server;
  readonly #name: string;
  /** One marker for each active fault that may have stopped the server deliberately. */
  readonly #activeFaults = new Set<object>();
  #isStopped = false;
  readonly #supervising: Promise<void>;

  constructor(server: Server, name: string) {
    this.#server = server;
    this.#name = name;
    this.#supervising = this.#supervise();
  }

  /** Wraps a fault so that the supervisor does not restart the server while the fault is active. */
  suspendDuring(fault: Fault): Fault {
    return {
      ...fault,
      inject: async (context) => {
        const marker = {};
        this.#activeFaults.add(marker);
        let heal: Heal | undefined;
        try {
          heal = await fault.inject(context);
        } finally {
          if (!heal) this.#activeFaults.delete(marker);
        }
        // Remove the marker even if healing fails, so that the supervisor then restarts the server.
        return heal && (() => heal().finally(() => this.#activeFaults.delete(marker)));
      },
    };
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#supervising;
  }

  async #supervise(): Promise<void> {
    for (; !this.#isStopped; await sleep(100)) {
      // Ignore errors, because a fault may kill the server again during the restart.
      await this.#restartIfExited().catch(() => {});
    }
  }

  async #restartIfExited(): Promise<void> {
    if (this.#activeFaults.size > 0 || (await this.#server.isRunning())) return;
    const reason = (await this.#server.log()).split("\n").findLast((line) => line.includes("FATAL")) ?? "";
    console.log(`  Restarting ${this.#name}, which exited unexpectedly: ${reason}`);
    await this.#server.restart({ keepData: true });
  }
}
