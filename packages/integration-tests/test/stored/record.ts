// To add a format, store an example of it in `recordDump`, check it in stored.test.ts, and run for each store:
//   DLOCK_RECORD='redis?layout=redisson' npm test -- stored.test
import { readFileSync, writeFileSync } from "node:fs";
import { createLocks, type Lock } from "@dlock/core";
import { acquireById, createTicket, once } from "@dlock/core/recipes";
import { expect } from "vitest";
import { type StoreName, stores } from "./stores.js";

export interface Dump {
  readonly store: StoreName;
  /** The options in the URL, such as `?strategy=advisory`. */
  readonly query: string;
  /** In Unix milliseconds. */
  readonly recordedAt: number;
  /** The last token of each key. The key says what it was used for. */
  readonly tokens: Readonly<Record<string, string>>;
  readonly tickets: Readonly<Record<string, string>>;
  readonly lines: readonly string[];
}

export const dumpFolder = new URL("dumps/", import.meta.url);
/** All counters start here, far ahead of the clock, so that tokens go back if a release overlooks a counter. */
export const counter = 2n ** 60n;

const dayMs = 86_400_000;
const keys = [
  "free",
  "lock",
  "reader",
  "permit",
  "ticket",
  "id",
  "job",
  "failed-job",
  "failed-tick",
  "job-ticket",
  "awaited",
  "limits",
];

/** Takes every kind of lock that the store offers, and saves what this build has stored for them. */
export async function recordDump(target: string): Promise<void> {
  const [name, query = ""] = target.split(/(?=\?)/) as [StoreName, string?];
  await using store = await stores[name]();
  {
    await using first = await createLocks(store.url + query);
    for (const key of keys) await first.withLock(key, () => {});
  }
  await store.setCounters(counter);

  await using locks = await createLocks(store.url + query, { owner: "recorder" });
  const { modes, alive } = locks.guarantees;
  const hasTickets = alive === "lease" && name !== "quorum" && query === "";
  const day = { ttl: dayMs };
  const tokens: Record<string, string> = {};
  const tickets: Record<string, string> = {};
  const noted = (lock: Lock) => {
    tokens[lock.key] = String(lock.fencingToken);
    return lock;
  };
  await noted(await locks.acquire("free")).release();
  noted(await locks.acquire("lock", day));
  if (modes.includes("shared")) noted(await locks.acquire("reader", { ...day, mode: "shared" }));
  if (modes.includes("semaphore")) noted(await locks.acquire("permit", { ...day, limit: 2 }));
  if (name === "mongodb") {
    await locks.acquire("limits", { ...day, limit: 2 });
    noted(await locks.acquire("limits", { ...day, limit: 3 }));
  }
  if (hasTickets) {
    tickets["ticket"] = await createTicket(noted(await locks.acquire("ticket")), day);
    tokens["id"] = String((await acquireById(locks, "id", "cart", day)).fencingToken);
    await once(locks, "job-ticket", { every: dayMs }, async (lock) => {
      tickets["job-ticket"] = await createTicket(noted(lock), day);
    });
    // With an `atLeast`, no later tick replaces the run, however old the dump is by then.
    await once(locks, "job", { every: dayMs, atLeast: dayMs / 2 }, noted);
    await expect.poll(async () => (await locks.inspect("job#dlock:finished")).holders).toHaveLength(1);
    const failing = once(locks, "failed-job", { every: dayMs, atLeast: dayMs / 2 }, (lock) => {
      noted(lock);
      throw new Error("broken");
    });
    await expect(failing).rejects.toThrow("broken");
    await expect.poll(async () => (await locks.inspect("failed-job#dlock:finished")).holders).toHaveLength(1);
  }
  if (name === "quorum") {
    const failing = once(locks, "failed-tick", { every: dayMs }, (lock) => {
      noted(lock);
      throw new Error("broken");
    });
    await expect(failing).rejects.toThrow("broken");
  }
  if (["postgres", "mariadb"].includes(name) && query === "") {
    noted(await locks.acquire("awaited", day));
    // The reader is still waiting when the locks are closed.
    locks.acquire("awaited", { mode: "shared" }).catch(() => {});
    await expect.poll(async () => (await locks.inspect("awaited")).waiters).toHaveLength(1);
  }

  const dump: Dump = { store: name, query, recordedAt: Date.now(), tokens, tickets, lines: await store.dump() };
  const manifest = readFileSync(new URL("../../../core/package.json", import.meta.url), "utf8");
  const { version } = JSON.parse(manifest) as { version: string };
  const file = new URL(`${version}-${target.replaceAll(/\W/g, "-")}.json`, dumpFolder);
  writeFileSync(file, `${JSON.stringify(dump, undefined, 2)}\n`, { flag: "wx" });
}
