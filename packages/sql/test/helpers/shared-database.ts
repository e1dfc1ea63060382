import { type Database, openMariadb, openMysql, openPostgres } from "@dlock/testbed";
import { afterAll } from "vitest";

export type ServerName = "postgres" | "mariadb" | "mysql";

const openers = { postgres: openPostgres, mariadb: openMariadb, mysql: openMysql };
/** The servers that this process has started. They stop when the process exits. */
const running = new Map<ServerName, Promise<Database>>();

/**
 * Returns a server that this process's test files share one after the other, because a start costs a second of CPU
 * time. A test that changes more than its own tables needs its own server.
 */
export async function sharedDatabase(name: ServerName): Promise<Database> {
  const last = running.get(name);
  const answers = last
    ?.then((database) => database.query("select 1"))
    .then(
      () => true,
      () => false,
    );
  if (last === undefined || !(await answers)) running.set(name, openers[name]());
  const database = await running.get(name)!;
  afterAll(() => database.closeLinks());
  return database;
}
