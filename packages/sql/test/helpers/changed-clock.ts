import { type MysqlConfig, type StartedDatabase, startMariadb, startMysql, startPostgres } from "@dlock/testbed";
import { sleep } from "@dlock/testbed/kit";
import { type Connection, createConnection } from "mysql2/promise";
import { onTestFinished } from "vitest";
import { micros } from "./server.js";
import type { ServerName } from "./shared-database.js";

/** When clocks in Berlin go back from 03:00 to 02:00, and forward from 02:00 to 03:00. */
export const changes = {
  "summer time ends": Date.parse("2027-10-31T01:00:00Z"),
  "summer time begins": Date.parse("2027-03-28T01:00:00Z"),
} as const;
export type Change = keyof typeof changes;

/** The ways to hold up a statement until `leave` is called. */
export const obstacles = {
  "a table that is locked": { enter: (table: string) => `LOCK TABLES ${table} READ`, leave: "UNLOCK TABLES" },
  "a server that is locked for a backup": { enter: () => "FLUSH TABLES WITH READ LOCK", leave: "UNLOCK TABLES" },
} as const;

/** A server in the Berlin time zone, whose clock can be changed if the machine supports that. */
export function startInBerlin(name: ServerName, config: MysqlConfig = {}): Promise<StartedDatabase> {
  if (name === "postgres") return startPostgres({ timezone: "Europe/Berlin" }, { clock: true });
  return (name === "mariadb" ? startMariadb : startMysql)(config, { clock: true, zone: "Europe/Berlin" });
}

/** The server's time in Unix milliseconds, independent of any time zone. */
export async function timeOf(database: StartedDatabase): Promise<number> {
  const postgres = database.url.startsWith("postgres");
  const [row] = await database.query(`SELECT ${micros({ postgres })} AS micros`);
  return Number(row?.["micros"]) / 1_000;
}

/** Sets the server's clock to the given number of milliseconds before a time change. */
export async function setBefore(database: StartedDatabase, change: Change, ms: number): Promise<void> {
  database.server.clock?.move(changes[change] - ms - (await timeOf(database)));
}

/**
 * Holds up the statement from `send` for half a second, spanning the time change if there is one. Returns the server's
 * time when the statement resumed.
 */
export async function acrossChange(
  database: StartedDatabase,
  change: Change | undefined,
  [enter, leave]: readonly [string, string],
  send: () => void,
): Promise<number> {
  const admin = await administrator(database);
  if (change) await setBefore(database, change, 250);
  await admin.query(enter);
  send();
  // This is shorter than the lock wait timeout.
  await sleep(500);
  const time = await timeOf(database);
  await admin.query(leave);
  return time;
}

async function administrator({ url }: StartedDatabase): Promise<Connection> {
  const connection = await createConnection(url.replace(/^mariadb:/, "mysql:"));
  onTestFinished(() => connection.end());
  return connection;
}
