import { setTimeout as sleep } from "node:timers/promises";
import type { Server } from "@dlock/testbed";
import type { Fault, Heal } from "../../faults/fault.js";

/** Restarts a server that has exited unexpectedly, as a service manager would. */
export class Supervisor {
  readonly #server: Server;
  readonly #what: string;
  /** One marker for each active fault that may have stopped the server deliberately. */
  readonly #meant = new Set<object>();
  #over = false;
  readonly #keeping: Promise<void>;

  constructor(server: Server, what: string) {
    this.#server = server;
    this.#what = what;
    this.#keeping = this.#keep();
  }

  /** Wraps a fault so that the supervisor does not restart the server while the fault is active. */
  spare(fault: Fault): Fault {
    return {
      ...fault,
      strike: async (scene) => {
        const meant = {};
        this.#meant.add(meant);
        let heal: Heal | undefined;
        try {
          heal = await fault.strike(scene);
        } finally {
          if (!heal) this.#meant.delete(meant);
        }
        // Remove the marker even if healing fails, so that the supervisor then restarts the server.
        return heal && (() => heal().finally(() => this.#meant.delete(meant)));
      },
    };
  }

  async stop(): Promise<void> {
    this.#over = true;
    await this.#keeping;
  }

  async #keep(): Promise<void> {
    for (; !this.#over; await sleep(100)) {
      // Ignore errors, because a fault may kill the server again during the restart.
      await this.#revive().catch(() => {});
    }
  }

  async #revive(): Promise<void> {
    if (this.#meant.size > 0 || (await this.#server.isRunning())) return;
    const reason = (await this.#server.log()).split("\n").findLast((line) => line.includes("FATAL")) ?? "";
    console.log(`  Restarting ${this.#what}, which exited unexpectedly: ${reason}`);
    await this.#server.restart({ keepData: true });
  }
}
