import { createLocks, LockConfigError, type Locks } from "@dlock/core";
import { type SqlOptions, sqlProvider, type SqlProvider, type SqlSource } from "@dlock/sql";
import { expect, onTestFinished } from "vitest";
import { application, type Server } from "./server.js";

let names = 0;
/** Returns a unique name for a test's database, role or schema. */
export const newName = (kind: string): string => `${kind}_${process.pid}_${++names}`;

export interface FreshDatabase {
  readonly name: string;
  readonly url: string;
  /** Runs the statements in order, on one connection. */
  readonly query: (...sql: readonly string[]) => Promise<void>;
  /** Every table of the name, with its schema. */
  readonly tables: (name?: string) => Promise<readonly string[]>;
}

/**
 * Creates a database for one test, reached directly or through a pooler. It is dropped with all its contents
 * afterwards.
 */
export async function freshDatabase({ postgres, database }: Server, url = database.url): Promise<FreshDatabase> {
  const name = newName("d");
  await database.query(`CREATE DATABASE ${name}`);
  onTestFinished(async () => {
    await database.query(postgres ? `DROP DATABASE ${name} WITH (FORCE)` : `DROP DATABASE ${name}`);
    for (const role of roles.splice(0)) await database.query(`DROP ROLE ${role}`);
  });
  const knex = application(inside(database.url, name), { pool: { min: 0, max: 1 } });
  return {
    name,
    url: inside(url, name),
    query: async (...sql) => {
      for (const one of sql) await knex.raw(one);
    },
    tables: async (table = "dlock_leases") => {
      const found = (await knex("information_schema.tables")
        .where({ table_name: table })
        .select(knex.raw("table_schema AS home"))
        .orderBy("home")) as { home: string }[];
      return found.map(({ home }) => home);
    },
  };
}

export function inside(url: string, database: string): string {
  return url.replace(/\/[^/]*$/, `/${database}`);
}

/** Returns the URL with another role in it. */
export function as(role: string, url: string): string {
  return url.replace(/\/\/[^@]*@/, `//${role}:x@`);
}

/** Returns the GRANT statements that an error suggests, with the role in place of the ellipsis. */
export function grantsIn(error: unknown, role: string): readonly string[] {
  return (String(error).match(/GRANT .*? TO (?=…)/g) ?? []).map((grant) => grant + role);
}

const roles: string[] = [];

/** Creates a login role, which is dropped with the test database in which it has permissions. */
export async function newRole({ database }: Server): Promise<string> {
  const role = newName("r");
  await database.query(`CREATE ROLE ${role} LOGIN PASSWORD 'x'`);
  roles.push(role);
  return role;
}

/** The result is cleaned up after the test. */
export function openProvider(where: string | SqlSource, options: SqlOptions = {}): SqlProvider {
  const provider = sqlProvider(typeof where === "string" ? { url: where } : where, options);
  onTestFinished(() => provider.close());
  return provider;
}

export async function locksOf(provider: SqlProvider): Promise<Locks> {
  const locks = await createLocks(provider, { ttl: 3_000, backendTimeout: 2_000 });
  onTestFinished(() => locks.close());
  return locks;
}

/**
 * Checks that two configurations either exclude each other or are rejected. They must never both hold the lock, in
 * either order.
 */
export async function expectNeverBoth(one: Locks, other: Locks, key: string): Promise<void> {
  const refused = (error: unknown) => {
    expect(error).toBeInstanceOf(LockConfigError);
    return undefined;
  };
  // First concurrently, while there is no table yet, and then one after the other.
  const both = await Promise.all([one, other].map((locks) => locks.tryAcquire(key).catch(refused)));
  expect(both.filter((lock) => lock !== undefined).length).toBeLessThan(2);
  for (const lock of both) await lock?.release();
  for (const [first, second] of [
    [one, other],
    [other, one],
  ] as const) {
    const lock = await first.tryAcquire(key).catch(refused);
    const too = await second.tryAcquire(key).catch(refused);
    expect([lock, too]).toContain(undefined);
    await lock?.release();
    await too?.release();
  }
}
