import type { Pgbouncer } from "@dlock/testbed";
import { Client } from "pg";
import type { Fault } from "../fault.js";

/** Number of sessions that pgbouncer has by default for one database and user. */
const sessions = 20;

/** Another application takes all sessions of the pooler. Takes effect if clients of the pooler had to wait. */
export function poolerFilled(pooler: Pgbouncer): Fault {
  return {
    name: "pooler-filled",
    async strike() {
      const clients = Array.from({ length: sessions }, () => new Client({ connectionString: pooler.url }));
      // A transaction keeps its session. One that does not get any is as good as one that waits for it.
      for (const client of clients) {
        void client
          .on("error", () => {})
          .connect()
          .then(() => client.query("begin"))
          .catch(() => {});
      }
      return async () => {
        const waiting = (await pooler.show("clients")).filter(({ state }) => state === "waiting");
        await Promise.allSettled(clients.map((client) => client.end()));
        return waiting.length > 0;
      };
    },
  };
}
