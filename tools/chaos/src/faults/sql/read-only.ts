import type { StartedDatabase } from "@dlock/testbed";
import type { Fault } from "../fault.js";

/** Makes PostgreSQL reject writes, including those of existing sessions. */
export function postgresReadOnly(database: StartedDatabase): Fault {
  const change = async (how: string): Promise<void> => {
    await database.query(`alter system ${how}`);
    await database.query("select pg_reload_conf()");
  };
  return {
    name: "read-only",
    async inject() {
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
 * Makes MySQL or MariaDB reject writes. Unlike `read_only`, the given `variable` also applies to privileged users, but
 * only in new sessions. The fault therefore terminates the existing sessions with `disconnectAll`, which resolves with
 * their number.
 */
export function mysqlReadOnly(
  database: StartedDatabase,
  variable: string,
  disconnectAll: () => Promise<number>,
): Fault {
  const change = async (to: 0 | 1): Promise<number> => {
    await database.query(`set global ${variable} = ${to}`);
    return disconnectAll();
  };
  return {
    name: "read-only",
    endsConnections: true,
    async inject() {
      await change(1);
      // The fault had an effect if there are sessions to terminate, because they were read-only.
      return async () => (await change(0)) > 0;
    },
  };
}
