import type { StartedDatabase } from "@dlock/testbed";
import type { Fault } from "../fault.js";

/** PostgreSQL takes no writes for a while, also in the sessions that exist. */
export function postgresReadOnly(database: StartedDatabase): Fault {
  const change = async (how: string): Promise<void> => {
    await database.query(`alter system ${how}`);
    await database.query("select pg_reload_conf()");
  };
  return {
    name: "read-only",
    async strike() {
      await change("set default_transaction_read_only = on");
      return async () => {
        const [setting] = await database.query("show transaction_read_only");
        await change("reset default_transaction_read_only");
        return setting?.["transaction_read_only"] === "on";
      };
    },
  };
}

/**
 * MySQL or MariaDB takes no writes for a while. Unlike `read_only`, this `variable` binds users with all rights too, but only in new
 * sessions. So `cut` ends those that exist, and resolves with their number.
 */
export function mysqlReadOnly(database: StartedDatabase, variable: string, cut: () => Promise<number>): Fault {
  const change = async (to: 0 | 1): Promise<number> => {
    await database.query(`set global ${variable} = ${to}`);
    return cut();
  };
  return {
    name: "read-only",
    endsConnections: true,
    async strike() {
      await change(1);
      // The sessions that exist then could not write.
      return async () => (await change(0)) > 0;
    },
  };
}
