import { setTimeout as sleep } from "node:timers/promises";
import { isSelected, startMariadb, type StartedDatabase } from "@dlock/testbed";
import { Random } from "@dlock/testbed/random";
import { createConnection } from "mysql2/promise";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Fault, FaultContext } from "../../src/faults/fault.js";
import { ChangingZone } from "../../src/faults/sql/changing-zone.js";
import { daylightSavingFaults, zoneChanged } from "../../src/faults/sql/zone-faults.js";

const context = { random: new Random(1) } as FaultContext;
const clock = "select cast(timestampdiff(microsecond, '1970-01-01', utc_timestamp(6)) / 1000 as double) as ms";
const tables = "select table_name as name from information_schema.tables where table_name like 'dlock%'";
const zone = new ChangingZone();
let database: StartedDatabase;

async function start(name?: string): Promise<void> {
  database = await startMariadb({}, { clock: true, zone: name });
  await database.query("create table dlock_leases (id int)");
}

/** Writes to the table until it is disposed of, or until its session is terminated. */
async function write(): Promise<AsyncDisposable> {
  const client = await createConnection(database.url.replace(/^mariadb:/, "mysql:"));
  let over = false;
  const writing = (async () => {
    for (; !over; await sleep(2)) await client.query("insert into dlock_leases values (1)");
    client.destroy();
  })().catch(() => {});
  const stop = (): Promise<void> => {
    over = true;
    return writing;
  };
  return { [Symbol.asyncDispose]: stop };
}

/** Reads the server's time in milliseconds and its UTC offset in hours, in one statement. */
async function poll(): Promise<{ readonly at: number; readonly ahead: number }> {
  const [row] = await database.query(`${clock}, timestampdiff(second, utc_timestamp(), now()) / 3600 as ahead`);
  return { at: Number(row?.["ms"]), ahead: Number(row?.["ahead"]) };
}

/** Retries the fault until it takes effect, because a stalled machine may keep the writer from writing. */
async function isEffective(fault: Fault | undefined): Promise<boolean> {
  for (let injections = 0; injections < 4; injections++) if (await (await fault?.inject(context))?.()) return true;
  return false;
}

afterAll(() => zone.remove());

// In a container, the clock cannot be moved and the generated time zone does not exist.
describe.runIf(isSelected("mariadb") && process.platform === "linux")("a server in a ChangingZone", () => {
  beforeAll(() => start(zone.name));
  afterAll(() => database.stop());

  test.concurrent("switches daylight saving time repeatedly, at the predicted times", async () => {
    const changes: number[] = [];
    for (let last = 0; changes.length < 3;) {
      const { at, ahead } = await poll();
      const now = at + 0.001;
      const isSummer = zone.next("summer-time-ends", now) < zone.next("summer-time-begins", now);
      expect(ahead, `at ${at}`).toBe(isSummer ? 2 : 1);
      if (ahead !== last) changes.push(ahead);
      last = ahead;
      await sleep(10);
    }
    expect(new Set(changes)).toEqual(new Set([1, 2]));
  });

  test.concurrent("the fault has an effect only if it blocks a statement", async () => {
    const [ends, begins] = daylightSavingFaults({ database, tables, clock }, zone);
    expect(await (await ends?.inject(context))?.()).toBe(false);
    await using _writer = await write();
    for (const fault of [begins, ends]) expect(await isEffective(fault)).toBe(true);
    // The tables must be unlocked again.
    await database.query("insert into dlock_leases values (1)");
  });
});

describe.runIf(isSelected("mariadb"))("a server in a fixed time zone", () => {
  beforeAll(() => start(process.platform === "linux" ? "Asia/Kolkata" : undefined));
  afterAll(() => database.stop());

  test.runIf(process.platform === "linux")(
    "a daylight saving fault fails, because the local time does not change",
    async () => {
      const [ends] = daylightSavingFaults({ database, tables, clock }, zone);
      await expect(ends?.inject(context)).rejects.toThrow("local time did not change");
    },
  );

  test("a daylight saving fault gives up behind an open transaction, and leaves no table locked", async () => {
    const client = await createConnection(database.url.replace(/^mariadb:/, "mysql:"));
    await client.query("begin");
    await client.query("insert into dlock_leases values (1)");
    const [ends] = daylightSavingFaults({ database, tables, clock }, zone);
    const random = Object.assign(new Random(1), { chance: () => true });
    const failure = await ends?.inject({ random } as unknown as FaultContext).catch((error: unknown) => error);
    await client.query("commit");
    await client.end();
    await database.query("insert into dlock_leases values (1)");
    expect(failure).toMatchObject({ code: "ER_LOCK_WAIT_TIMEOUT" });
  });

  test("zone-changed sets another zone, terminates some sessions, and restores the old zone", async () => {
    await using _writer = await write();
    const injectFault = (ends: boolean) => {
      const random = Object.assign(new Random(1), { chance: () => ends });
      return zoneChanged(database).inject({ random } as unknown as FaultContext);
    };
    const global = async () => (await database.query("select @@global.time_zone as zone"))[0]?.["zone"];
    const healNothing = await injectFault(false);
    expect(await global()).toBe(healNothing?.variant);
    expect(await healNothing?.()).toBe(false);
    expect(await global()).toBe("SYSTEM");
    const heal = await injectFault(true);
    await expect.poll(() => database.sessions()).toEqual([]);
    expect(await heal?.()).toBe(true);
  });
});
