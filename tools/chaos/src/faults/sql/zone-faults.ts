import { setTimeout as sleep } from "node:timers/promises";
import type { StartedDatabase } from "@dlock/testbed";
import type { Fault } from "../fault.js";
import type { Change, ChangingZone } from "./changing-zone.js";

type Query = (sql: string) => Promise<readonly Readonly<Record<string, unknown>>[]>;

/** A database server, and the queries that read its tables and its clock. */
export interface DatabaseQueries {
  readonly database: StartedDatabase;
  /** A query that returns dlock's tables in the column `name`. */
  readonly tables: string;
  /** A query that returns the UTC time in the column `ms`. */
  readonly clock: string;
}

/** How long before and after the transition the tables are locked. */
const [lockBeforeMs, lockAfterMs] = [100, 20];

/** Returns faults that block statements across a daylight saving transition. The server must run in `zone`. */
export function daylightSavingFaults(
  { database, tables, clock }: DatabaseQueries,
  zone: ChangingZone,
): readonly Fault[] {
  const query: Query = (sql) => database.query(sql);
  const readClock = async (): Promise<number> => Number((await query(clock))[0]?.["ms"]);
  const at = (change: Change): Fault => ({
    name: change,
    mustKeepHolds: true,
    isInstant: true,
    async inject({ random }) {
      const names = (await query(tables)).map(({ name }) => `${String(name)} read`);
      const barrier = random.chance(0.5) ? `lock tables ${names.join(", ")}` : "flush tables with read lock";
      // Another fault may keep a transaction open. If only the client gave up, the server would lock the tables later.
      await query("set session lock_wait_timeout = 5");
      const lockTables = async (): Promise<{ readonly due: number; readonly ahead: number }> => {
        const now = await readClock();
        const due = zone.next(change, now + 2 * lockBeforeMs);
        await sleep(due - lockBeforeMs - now);
        const ahead = await offset(query);
        await query(barrier);
        if ((await readClock()) < due) return { due, ahead };
        // The machine stalled, so the tables were locked too late for this transition. Try the next one.
        await query("unlock tables");
        return lockTables();
      };
      const { due, ahead } = await lockTables();
      let waiting = 0;
      try {
        do {
          await sleep(5);
          waiting = Math.max(waiting, await countWaiting(query));
        } while ((await readClock()) < due + lockAfterMs);
      } finally {
        await query("unlock tables");
      }
      if (Math.abs((await offset(query)) - ahead) < 3_000) {
        throw new Error(`${change}: the server's local time did not change.`);
      }
      return async () => waiting > 0;
    },
  });
  return [at("summer-time-ends"), at("summer-time-begins")];
}

/** Changes the server's time zone. New sessions use the new zone, while existing sessions keep the old one. */
export function zoneChanged(database: StartedDatabase): Fault {
  return {
    name: "zone-changed",
    endsConnections: true,
    async inject({ random }) {
      const zone = random.pick(["+05:30", "-08:00", "+00:00"]);
      await database.query(`set global time_zone = '${zone}'`);
      const ended = (await database.sessions()).filter(() => random.chance(0.5));
      for (const { id } of ended) await database.terminate(id);
      const heal = async (): Promise<boolean> => {
        await database.query("set global time_zone = 'SYSTEM'");
        return ended.length > 0;
      };
      return Object.assign(heal, { variant: zone });
    },
  };
}

/** Returns how many seconds the local time is ahead of UTC. */
async function offset(query: Query): Promise<number> {
  const [row] = await query("select timestampdiff(second, utc_timestamp(), sysdate()) as s");
  return Number(row?.["s"]);
}

/** Counts the statements that are waiting for the locked tables. */
async function countWaiting(query: Query): Promise<number> {
  const sessions = await query("show full processlist");
  return sessions.filter(({ State: state }) => String(state).startsWith("Waiting for")).length;
}
