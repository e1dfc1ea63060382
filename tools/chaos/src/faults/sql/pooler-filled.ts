import type { Pgbouncer } from "@dlock/testbed";
import { Client } from "pg";
import type { Fault } from "../fault.js";

/** The default number of sessions that pgbouncer opens per database and user. */
const sessions = 20;

/** Another application occupies all sessions of the pooler. The fault had an effect if any client had to wait. */
export function poolerFilled(pooler: Pgbouncer): Fault {
  return {
    name: "pooler-filled",
    async inject() {
      const clients = Array.from({ length: sessions }, () => new Client({ connectionString: pooler.url }));
      // An open transaction occupies a session. Errors are ignored, because it does not matter if a client gets none.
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
