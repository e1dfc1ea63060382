import { setTimeout as sleep } from "node:timers/promises";
import type { Server } from "@dlock/testbed";
import type { Fault, Heal } from "../../faults/fault.js";

/** Restarts a server that ended by itself, as a service manager does. */
export class Supervisor {
  readonly #server: Server;
  readonly #what: string;
  /** Faults that are in effect and may have ended the server on purpose. */
  readonly #meant = new Set<object>();
  #over = false;
  readonly #keeping: Promise<void>;

  constructor(server: Server, what: string) {
    this.#server = server;
    this.#what = what;
    this.#keeping = this.#keep();
  }

  /** Returns the same fault. While it is in effect, the supervisor does not restart the server. */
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
        // If healing fails, the supervisor restarts the server.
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
      // A fault may end the server again during the restart.
      await this.#revive().catch(() => {});
    }
  }

  async #revive(): Promise<void> {
    if (this.#meant.size > 0 || (await this.#server.isRunning())) return;
    const reason = (await this.#server.log()).split("\n").findLast((line) => line.includes("FATAL")) ?? "";
    console.log(`  ${this.#what} ended by itself, and is started again: ${reason}`);
    await this.#server.restart({ keepData: true });
  }
}
