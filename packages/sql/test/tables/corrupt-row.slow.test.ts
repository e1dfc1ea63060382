import { join } from "node:path";
import { createLocks, LockBackendError, type LockError, type Locks } from "@dlock/core";
import { type Claim, type ClaimRequest } from "@dlock/core/adapter";
import { lockInTransaction, type SqlOptions, sqlProvider, type SqlProvider } from "@dlock/sql";
import { sleep, until } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { application, openServers } from "../helpers/server.js";
import { claim, connect, directory, tryAcquire } from "../helpers/store.js";

const largest = 2n ** 63n - 1n;
const table = "dlock_leases";

/** A separate connection that reads and modifies the tables. */
interface Side {
  run(sql: string): Promise<unknown>;
  rows(sql: string): Promise<readonly unknown[]>;
}

interface Place {
  readonly name: string;
  readonly strategy: NonNullable<SqlOptions["strategy"]>;
  readonly postgres: boolean;
  open(): Promise<{ provider: () => SqlProvider; side: Side; url: string | undefined; own: string }>;
}

const servers = await openServers("postgres", "mariadb", "mysql");
let tables = 0;

const places: readonly Place[] = [
  {
    name: "sqlite",
    strategy: "version",
    postgres: false,
    async open() {
      const filename = join(directory(), "locks.db");
      const provider = () => {
        const opened = sqlProvider({ filename });
        onTestFinished(() => opened.close());
        return opened;
      };
      await provider().createSchema();
      const side = connect(filename);
      onTestFinished(() => side.close());
      return {
        provider,
        url: undefined,
        own: table,
        side: {
          run: async (sql) => side.exec(sql),
          rows: async (sql) => side.prepare(sql).all(),
        },
      };
    },
  },
  ...servers.flatMap(({ name, postgres, database }) =>
    (["version", "for-update", "advisory"] as const).map((strategy): Place => ({
      name: `${strategy} on ${name}`,
      strategy,
      postgres,
      async open() {
        const own = `poison_${(tables += 1)}`;
        const named = (sql: string) => sql.replaceAll(table, own);
        const provider = () => {
          const opened = sqlProvider({ url: database.url }, { strategy, table: own });
          onTestFinished(() => opened.close());
          return opened;
        };
        await provider().createSchema();
        return {
          provider,
          url: database.url,
          own,
          side: {
            run: (sql) => database.query(named(sql)),
            rows: (sql) => database.query(named(sql)) as Promise<unknown[]>,
          },
        };
      },
    })),
  ),
];

const quote = (place: Place) => (place.postgres || place.name === "sqlite" ? '"key"' : "`key`");

async function failureOf(call: Promise<unknown>): Promise<unknown> {
  return call.then(
    (value) => expect.unreachable(`was granted: ${String(value)}`),
    (error: unknown) => error,
  );
}

async function provideLocks(provider: SqlProvider): Promise<Locks> {
  const locks = await createLocks(provider);
  onTestFinished(() => locks.close());
  return locks;
}

/** Retries until there is a result, because the connection of a departed client may briefly be in the way. */
async function answer<Value>(call: () => Promise<Value | undefined>): Promise<Value | undefined> {
  for (const end = performance.now() + 10_000; performance.now() < end; await sleep(20)) {
    const value = await call();
    if (value !== undefined) return value;
  }
  return undefined;
}

/** Expects a typed, non-retryable error that explains how to repair the row. */
function expectDiagnosis(
  error: unknown,
  key: string,
  column: "version" | "expires" | "token",
  place = "its row",
  own = "\\w+",
): void {
  expect(error).toBeInstanceOf(LockBackendError);
  expect(error).toMatchObject({ code: "LOCK_BACKEND", key, retryable: false });
  expect((error as Error).message).toMatch(
    new RegExp(`"${key}" is corrupt in the table ${own}: ${place} has a (value in )?${column} `),
  );
  expect((error as Error).message).toContain("To repair it, ");
}

const kinds: readonly Partial<ClaimRequest>[] = [{}, { mode: "shared" }, { limit: 3 }];

describe.each(places)("$name", (place) => {
  const offered = kinds.filter(
    ({ mode, limit }) =>
      place.strategy === "version" ||
      (limit === undefined && (mode === undefined || place.strategy === "for-update" || place.postgres)),
  );

  test.each([
    ["at its maximum", String(largest)],
    ["below zero", "-5"],
    ["at its minimum", String(-(2n ** 63n))],
  ])("a version %s yields no token and is left unchanged", async (_, version) => {
    const { provider, side } = await place.open();
    const first = claim(provider(), "k");
    await tryAcquire(first);
    await first.release();
    await side.run(`UPDATE ${table} SET version = ${version} WHERE ${quote(place)} = 'k'`);
    const rows = `SELECT claim, owner, CAST(version AS CHAR(30)) AS version, expires FROM ${table} WHERE ${quote(place)} = 'k'`;
    const before = await side.rows(rows);
    for (const kind of offered) {
      for (const join of [true, false]) {
        const one = claim(provider(), "k", 60_000, { ...kind, join });
        expectDiagnosis(await failureOf(answer(() => tryAcquire(one))), "k", "version");
        await one.release();
      }
    }
    const locks = await createLocks(provider());
    onTestFinished(() => locks.close());
    expectDiagnosis(await failureOf(locks.acquire("k")), "k", "version");
    expectDiagnosis(await failureOf(answer(() => locks.tryAcquire("k"))), "k", "version");
    // A terminated session releases its locks a moment later.
    await vi.waitFor(async () => expect((await locks.inspect("k")).holders).toEqual([]), 5_000);
    expect(await side.rows(rows)).toEqual(before);
    // Apply the repair that the error suggests.
    await side.run(`DELETE FROM ${table} WHERE ${quote(place)} = 'k'`);
    const lock = await locks.acquire("k");
    expect(lock.fencingToken).toBeGreaterThan(10n ** 15n);
    expect(await lock.release()).toBe(true);
  });

  test("the largest possible token is issued and confirmed, and none follows it", async () => {
    const { provider, side } = await place.open();
    const first = claim(provider(), "k");
    await tryAcquire(first);
    await first.release();
    await side.run(`UPDATE ${table} SET version = ${largest - 1n} WHERE ${quote(place)} = 'k'`);
    const last = claim(provider(), "k");
    expect(await tryAcquire(last)).toBe(largest);
    expect(await tryAcquire(last)).toBe(largest);
    expect(await last.renew?.(60_000)).toBe(true);
    await last.release();
    expectDiagnosis(await failureOf(answer(() => tryAcquire(claim(provider(), "k")))), "k", "version");
  });

  test("a floor that no token could exceed is refused, and raises nothing", async () => {
    const { provider } = await place.open();
    const holder = claim(provider(), "k");
    const token = (await tryAcquire(holder)) as bigint;
    for (const floor of [largest, largest + 1n, 10n ** 30n]) {
      const error = await failureOf((holder.raise as NonNullable<Claim["raise"]>)(floor));
      expect(error).toMatchObject({ code: "LOCK_BACKEND", retryable: false, noEffect: true });
    }
    await holder.release();
    const next = (await tryAcquire(claim(provider(), "k"))) as bigint;
    expect(next).toBeGreaterThan(token);
    expect(next).toBeLessThan(10n ** 17n);
  });

  if (place.name !== "sqlite") {
    test("a NULL version yields no token and is reported as such", async () => {
      const { provider, side } = await place.open();
      const first = claim(provider(), "k");
      await tryAcquire(first);
      await side.run(
        place.postgres
          ? `ALTER TABLE ${table} ALTER COLUMN version DROP NOT NULL`
          : `ALTER TABLE ${table} MODIFY version BIGINT NULL`,
      );
      await side.run(`UPDATE ${table} SET version = NULL WHERE ${quote(place)} = 'k'`);
      expectDiagnosis(await failureOf(provider().inspect("k")), "k", "version");
      const { forceRelease } = provider();
      if (forceRelease) expectDiagnosis(await failureOf(forceRelease.call(provider(), "k")), "k", "version");
      await first.release();
      for (const kind of offered) {
        expectDiagnosis(
          await failureOf(answer(() => tryAcquire(claim(provider(), "k", 60_000, kind)))),
          "k",
          "version",
        );
      }
      const rows = await side.rows(`SELECT version FROM ${table} WHERE ${quote(place)} = 'k'`);
      expect(JSON.stringify(rows)).toContain("null");
    });
  }

  if (place.postgres) {
    test("a version column of another type causes an error with advice", async () => {
      const { provider, side, own } = await place.open();
      await (await provideLocks(provider())).withLock("k", () => {});
      for (const type of ["text", "double precision"]) {
        await side.run(`ALTER TABLE ${table} ALTER COLUMN version TYPE ${type} USING CAST(version AS ${type})`);
        await side.run(`UPDATE ${table} SET version = 'NaN' WHERE key = 'k'`);
        for (const kind of offered) {
          const error = await failureOf(answer(() => tryAcquire(claim(provider(), "k", 60_000, kind))));
          if ((error as LockError).code === "LOCK_BACKEND") expectDiagnosis(error, "k", "version");
          else expect(error).toMatchObject({ code: "LOCK_CONFIG", field: "table", value: own });
        }
      }
    });
  }

  if (place.strategy === "version") {
    test.each([
      ["of nobody", ""],
      ["of somebody who died", "somebody"],
    ])("a maximum expiry, %s, keeps no waiter waiting forever and is left unchanged", async (_, holder) => {
      const { provider, side, url } = await place.open();
      const first = claim(provider(), "k");
      await tryAcquire(first);
      const locks = await createLocks(provider());
      onTestFinished(() => locks.close());
      // Two claims are already waiting, and the others arrive later.
      const waiting = [failureOf(locks.acquire("k")), failureOf(locks.acquire("k", { mode: "shared" }))];
      await sleep(200);
      await side.run(`UPDATE ${table} SET claim = '${holder}', expires = ${largest} WHERE ${quote(place)} = 'k'`);
      const rows = `SELECT claim, owner, CAST(expires AS CHAR(30)) AS expires FROM ${table} WHERE ${quote(place)} = 'k'`;
      const before = await side.rows(rows);
      for (const waiter of waiting) expectDiagnosis(await waiter, "k", "expires");
      for (const kind of offered) {
        const one = claim(provider(), "k", 60_000, kind);
        expectDiagnosis(await failureOf(answer(() => tryAcquire(one))), "k", "expires");
        await one.release();
      }
      if (url !== undefined) {
        const error = await failureOf(
          application(url).transaction((trx) => lockInTransaction(trx, "k", { locks: provider(), waitTimeout: 3_000 })),
        );
        expectDiagnosis(error, "k", "expires");
      }
      expect(await side.rows(rows)).toEqual(before);
      // Apply the repair that the error suggests.
      await side.run(`UPDATE ${table} SET claim = '', expires = 0 WHERE ${quote(place)} = 'k'`);
      expect(await tryAcquire(claim(provider(), "k"))).toBeGreaterThan(10n ** 15n);
    });

    test("a maximum expiry on a lease without remaining readers is cleared when a reader leaves", async () => {
      const { provider, side } = await place.open();
      await tryAcquire(claim(provider(), "k"));
      await side.run(`UPDATE ${table} SET claim = 'shared/somebody', expires = ${largest} WHERE ${quote(place)} = 'k'`);
      expectDiagnosis(await failureOf(answer(() => tryAcquire(claim(provider(), "k")))), "k", "expires");
      const reader = claim(provider(), "k", 60_000, { mode: "shared" });
      expectDiagnosis(await failureOf(answer(() => tryAcquire(reader))), "k", "expires");
      await reader.release();
      expect(await tryAcquire(claim(provider(), "k"))).toBeGreaterThan(10n ** 15n);
    });

    test("a maximum expiry on one of several readers keeps no writer waiting forever", async () => {
      const { provider, side, own } = await place.open();
      const permits = { limit: 2 } as const;
      for (let held = 0; held < 2; held++) await tryAcquire(claim(provider(), "k", 60_000, permits));
      await side.run(`UPDATE ${table}_holders SET expires = ${largest} WHERE ${quote(place)} = 'k'`);
      const error = await failureOf(answer(() => tryAcquire(claim(provider(), "k", 60_000, permits))));
      expectDiagnosis(error, "k", "expires", "one of its rows", `${own}_holders`);
      // Apply the repair that the error suggests.
      await side.run(`DELETE FROM ${table}_holders WHERE ${quote(place)} = 'k'`);
      expect(await tryAcquire(claim(provider(), "k", 60_000, permits))).toBeGreaterThan(10n ** 15n);
    });

    test.each([-1n, 0n, -largest - 1n])("a shared holder's token of %s is reported with its table", async (token) => {
      const { provider, side, own } = await place.open();
      for (const kind of [{ mode: "shared" }, { limit: 2 }] as const) {
        const key = kind.mode ?? "permits";
        const [one, other] = [claim(provider(), key, 60_000, kind), claim(provider(), key, 60_000, kind)];
        await tryAcquire(one);
        await tryAcquire(other);
        await side.run(`UPDATE ${table}_holders SET token = ${token} WHERE ${quote(place)} = '${key}'`);
        // A holder that retries is not given the corrupt token either.
        for (const call of [() => provider().inspect(key), () => tryAcquire(one)]) {
          expectDiagnosis(await failureOf(call()), key, "token", "one of its rows", `${own}_holders`);
        }
        // Apply the repair that the error suggests.
        await side.run(`DELETE FROM ${table}_holders WHERE ${quote(place)} = '${key}'`);
        expect((await provider().inspect(key)).holders).toEqual([]);
        expect(await tryAcquire(claim(provider(), key, 60_000, kind))).toBeGreaterThan(10n ** 15n);
      }
    });

    test.each([
      ["at their minimum", -largest - 1n],
      ["at their maximum", largest],
    ])("times %s do not interrupt waits for other keys", async (_, expires) => {
      const { provider, side } = await place.open();
      const [locks, others] = [await createLocks(provider()), await createLocks(provider())];
      onTestFinished(async () => void (await Promise.all([locks.close(), others.close()])));
      const keys = (name: string) => Array.from({ length: 10 }, (__, index) => `${name} ${index}`);
      const held = await others.acquireAll([...keys("bad"), ...keys("good")]);
      const waiting = new Set<string>();
      locks.on("contended", ({ key }) => void waiting.add(key));
      const wait = (name: string) =>
        Promise.allSettled(
          keys(name).map((key, index) =>
            locks.withLock(key, { mode: index % 2 === 0 ? "exclusive" : "shared" }, () => "ran"),
          ),
        );
      const [bad, good] = [wait("bad"), wait("good")];
      await until(() => waiting.size === 20);
      await side.run(`UPDATE ${table} SET expires = ${expires} WHERE ${quote(place)} LIKE 'bad%'`);
      for (const outcome of await bad) {
        if (expires < 0n) expect(outcome).toMatchObject({ value: "ran" });
        else expect(outcome).toMatchObject({ reason: { message: expect.stringContaining("To repair it") } });
      }
      await held.release();
      for (const outcome of await good) expect(outcome).toMatchObject({ value: "ran" });
    });
  }
});
