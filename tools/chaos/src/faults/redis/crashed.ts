import { setTimeout as sleep } from "node:timers/promises";
import type { Server } from "@dlock/testbed";
import type { Fault } from "../fault.js";

/** The workers pause for two seconds after each crash, and must hold locks again before the next. */
const calmMs = 3_000;

/** Kills a server without `appendonly` and starts it again at once, as a supervisor does. */
export function crashed(server: Server): Fault {
  return {
    name: "crashed",
    mayForgetHolds: true,
    promise: "told-first",
    losesTokens: true,
    isInstant: true,
    async inject() {
      await sleep(calmMs);
      await server.kill();
      return () => server.restart({ keepData: false });
    },
  };
}
