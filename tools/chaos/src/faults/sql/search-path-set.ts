import type { StartedDatabase } from "@dlock/testbed";
import { Client } from "pg";
import type { Fault } from "../fault.js";

const sessions = 8;

/**
 * Another application behind the same pooler sets a search path. The setting remains in the pooler's sessions, so their
 * next clients inherit it.
 */
export function searchPathSet(pooler: string, database: StartedDatabase): Fault {
  return {
    name: "search-path-set",
    async inject() {
      await database.query("create schema if not exists elsewhere");
      const touched = new Set((await runOnAll(pooler, "set search_path to elsewhere")).map(String));
      return async () => {
        const users = await database.sessions();
        await runOnAll(pooler, "reset search_path");
        // The fault had an effect if dlock has since run a statement in one of these sessions.
        return users.some(({ id, statement }) => touched.has(String(id)) && statement.includes("dlock"));
      };
    },
  };
}

/** Runs a statement in several sessions of the pooler concurrently. Resolves with their server process ids. */
async function runOnAll(pooler: string, statement: string): Promise<readonly unknown[]> {
  const clients = Array.from({ length: sessions }, () => new Client({ connectionString: pooler }));
  const visits = clients.map(async (client) => {
    client.on("error", () => {});
    await client.connect();
    await client.query("begin");
    await client.query(statement);
    // The sleep keeps all clients in a transaction at the same time, so that each gets a different session.
    const { rows } = await client.query<{ pid: number }>("select pg_backend_pid() as pid from pg_sleep(0.1)");
    await client.query("commit");
    return rows[0]?.pid;
  });
  try {
    return await Promise.all(visits);
  } finally {
    await Promise.allSettled(clients.map((client) => client.end()));
  }
}
