import type { StartedDatabase } from "@dlock/testbed";
import { type BackendEntry, openLocks } from "../../workers/backend-entry.js";
import { isContendedKey } from "../../workers/worker-config.js";
import type { Census } from "../environment.js";

type Query = (sql: string) => Promise<readonly Readonly<Record<string, unknown>>[]>;

/**
 * Excludes the rows in which `advisory` and `for-update` count tokens. They name the last claim, but have no expiry.
 */
const isHeld = "claim <> '' and expires > 0";

/**
 * Lists the rows that still belong to a client. `now` is an SQL expression for the time as these tables store it.
 *
 * An unreleased lease of a contended key counts even if it has expired, because the probe acquired and released those
 * keys after the workers exited. All other rows count until they expire. Free leases remain for a day by design,
 * because the next tokens continue from them, and so do the expired rows of dead readers.
 */
export async function sqlResidue(query: Query, tables: string, now: string): Promise<readonly string[]> {
  const names = (await query(tables)).map(({ name }) => String(name));
  const results = names.map(async (name) => {
    const condition = name.endsWith("_leases") ? isHeld : name.endsWith("_holders") ? `expires > ${now}` : "";
    if (condition === "") return [];
    const rows = await query(
      `select t.key, claim, owner, expires - ${now} as remaining from ${name} t where ${condition}`,
    );
    return rows
      .filter(({ key, remaining }) => Number(remaining) > 0 || isContendedKey(String(key)))
      .map(
        ({ key, claim, owner, remaining }) =>
          `${name} ${String(key)}: ${String(claim)} of ${String(owner)}, ${String(remaining)} left`,
      );
  });
  return (await Promise.all(results)).flat();
}

/**
 * Makes a client sweep the holders table, which it does at its 32nd shared release. Queue entries from a clock that
 * was ahead stay until then. The further releases let the sweep finish before `close` would cancel it.
 */
export async function sweepHolders(entry: BackendEntry): Promise<void> {
  const { locks, close } = await openLocks(entry);
  try {
    for (let releases = 0; releases < 48; releases++) await locks.withLock("sweep", { mode: "shared" }, async () => {});
  } finally {
    await close();
  }
}

/** Counts the rows of all tables, except free or expired leases and the rows of `for-update`, which stay by design. */
export async function storedRows(query: Query, tables: string, unitsPerMs: number): Promise<number> {
  const names = (await query(tables)).map(({ name }) => String(name)).filter((name) => !name.endsWith("_rows"));
  const counts = await Promise.all(
    names.map((name) =>
      query(
        `select count(*) as n from ${name}${name.endsWith("_leases") ? ` where ${isHeld} and expires > ${Date.now() * unitsPerMs}` : ""}`,
      ),
    ),
  );
  return counts.reduce((sum, [row]) => sum + Number(row?.["n"]), 0);
}

/** Counts the sessions and the rows of a server. */
export async function sqlCensus(database: StartedDatabase, tables: string): Promise<Census> {
  const stored = await storedRows((sql) => database.query(sql), tables, 1_000);
  return { connections: (await database.sessions()).length, stored };
}
