import type { StartedDatabase } from "@dlock/testbed";
import { Client } from "pg";
import type { LimitConnections } from "../../faults/slots-short.js";

/** The lowest limit that MySQL and MariaDB accept. */
const minConnectionLimit = 10;

/**
 * Returns a function that terminates about half of the sessions and limits new connections. `maxConnections` is the
 * server's normal limit.
 */
export function limitConnections(database: StartedDatabase, maxConnections: number): LimitConnections {
  return async (random) => {
    const sessions = await database.sessions();
    const isPostgres = database.url.startsWith("postgres");
    if (!isPostgres) {
      await database.query(
        `set global max_connections = ${Math.max(minConnectionLimit, Math.ceil(sessions.length * 0.75))}`,
      );
    }
    const ended = sessions.filter(() => random.chance(0.5));
    // A session may have ended in the meantime.
    for (const { id } of ended) await database.terminate(id).catch(() => {});
    const open = isPostgres
      ? await fill(database.url, maxConnections)
      : () => database.query(`set global max_connections = ${maxConnections}`);
    return { ended: ended.length, open };
  };
}

/**
 * Occupies all remaining connections, because PostgreSQL cannot change its limit at runtime. Resolves with a function
 * that closes them.
 */
async function fill(url: string, maxConnections: number): Promise<() => Promise<void>> {
  const clients: Client[] = [];
  const take = async (): Promise<void> => {
    while (clients.length < maxConnections) {
      const client = new Client({ connectionString: url, application_name: "filler" });
      client.on("error", () => {});
      try {
        await client.connect();
        clients.push(client);
      } catch {
        return;
      }
    }
  };
  await Promise.all(Array.from({ length: 8 }, take));
  return async () => {
    // A server restart may have closed them already.
    await Promise.all(clients.map((client) => client.end().catch(() => {})));
  };
}
