import type { StartedDatabase } from "@dlock/testbed";
import type { Census } from "../environment.js";

type Ask = (sql: string) => Promise<readonly Readonly<Record<string, unknown>>[]>;

/** The row in which `advisory` and `for-update` count tokens names the last claim, and has no end. */
const notFree = "claim <> '' and expires > 0";

/**
 * Resolves with rows that still name a client. These are leases that were not released, even expired ones, because every key was taken and
 * released once more after all workers had ended; and shared holders and waiters that have not expired. `now` is an expression for the time
 * as these tables store it. Free leases stay for a day, because the next tokens continue from them, and so do the rows of dead readers.
 */
export async function sqlResidue(ask: Ask, tables: string, now: string): Promise<readonly string[]> {
  const names = (await ask(tables)).map(({ name }) => String(name));
  const looks = names.map(async (name) => {
    const due = name.endsWith("_leases") ? notFree : name.endsWith("_holders") ? `expires > ${now}` : "";
    if (due === "") return [];
    const rows = await ask(`select claim, owner, expires - ${now} as remaining from ${name} where ${due}`);
    return rows.map(
      ({ claim, owner, remaining }) => `${name}: ${String(claim)} of ${String(owner)}, ${String(remaining)} left`,
    );
  });
  return (await Promise.all(looks)).flat();
}

/** Counts the rows of all tables. Free leases and the rows that `for-update` locks are left out, because they stay by design. */
export async function storedRows(ask: Ask, tables: string): Promise<number> {
  const names = (await ask(tables)).map(({ name }) => String(name)).filter((name) => !name.endsWith("_rows"));
  const counts = await Promise.all(
    names.map((name) => ask(`select count(*) as n from ${name}${name.endsWith("_leases") ? ` where ${notFree}` : ""}`)),
  );
  return counts.reduce((sum, [row]) => sum + Number(row?.["n"]), 0);
}

/** Counts the sessions and the rows of a server. */
export async function sqlCensus(database: StartedDatabase, tables: string): Promise<Census> {
  const stored = await storedRows((sql) => database.query(sql), tables);
  return { connections: (await database.sessions()).length, stored };
}
