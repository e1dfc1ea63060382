import { setTimeout as sleep } from "node:timers/promises";
import type { StartedDatabase } from "@dlock/testbed";
import type { Fault } from "../fault.js";
import type { Change, ChangingZone } from "./changing-zone.js";

type Query = (sql: string) => Promise<readonly Readonly<Record<string, unknown>>[]>;

/** A database server, and the queries that read its tables and its clock. */
export interface Watched {
  readonly database: StartedDatabase;
  /** A query that returns dlock's tables in the column `name`. */
  readonly tables: string;
  /** A query that returns the UTC time in the column `ms`. */
  readonly clock: string;
}

/** How long before and after the transition the tables are locked. */
const [before, after] = [100, 20];

/** Returns faults that block statements across a daylight saving transition. The server must run in `zone`. */
export function changeFaults({ database, tables, clock }: Watched, zone: ChangingZone): readonly Fault[] {
  const query: Query = (sql) => database.query(sql);
  const shows = async (): Promise<number> => Number((await query(clock))[0]?.["ms"]);
  const at = (change: Change): Fault => ({
    name: change,
    sparesHolds: true,
    brief: true,
    async strike({ random }) {
      const names = (await query(tables)).map(({ name }) => `${String(name)} read`);
      const barrier = random.chance(0.5) ? `lock tables ${names.join(", ")}` : "flush tables with read lock";
      const raise = async (): Promise<{ readonly due: number; readonly ahead: number }> => {
        const now = await shows();
        const due = zone.next(change, now + 2 * before);
        await sleep(due - before - now);
        const ahead = await offset(query);
        await query(barrier);
        if ((await shows()) < due) return { due, ahead };
        // The machine stalled, so the tables were locked too late for this transition. Try the next one.
        await query("unlock tables");
        return raise();
      };
      const { due, ahead } = await raise();
      let waiting = 0;
      try {
        do {
          await sleep(5);
          waiting = Math.max(waiting, await waits(query));
        } while ((await shows()) < due + after);
      } finally {
        await query("unlock tables");
      }
      if (Math.abs((await offset(query)) - ahead) < 3_000)
        throw new Error(`${change}: the server's local time did not change.`);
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
    async strike({ random }) {
      const zone = random.pick(["+05:30", "-08:00", "+00:00"]);
      await database.query(`set global time_zone = '${zone}'`);
      const ended = (await database.sessions()).filter(() => random.chance(0.5));
      for (const { id } of ended) await database.terminate(id);
      const heal = async (): Promise<boolean> => {
        await database.query("set global time_zone = 'SYSTEM'");
        return ended.length > 0;
      };
      return Object.assign(heal, { what: zone });
    },
  };
}

/** Returns how many seconds the local time is ahead of UTC. */
async function offset(query: Query): Promise<number> {
  const [row] = await query("select timestampdiff(second, utc_timestamp(), sysdate()) as s");
  return Number(row?.["s"]);
}

/** Counts the statements that are waiting for the locked tables. */
async function waits(query: Query): Promise<number> {
  const sessions = await query("show full processlist");
  return sessions.filter(({ State: state }) => String(state).startsWith("Waiting for")).length;
}
