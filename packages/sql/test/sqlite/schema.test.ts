import { execFile } from "node:child_process";
import { mkdirSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { LockConfigError, type ProviderNotice } from "@dlock/core";
import { schema, sqlProvider } from "@dlock/sql";
import { expect, onTestFinished, test } from "vitest";
import { claim, directory, foreign, open, tryAcquire } from "../helpers/store.js";

// Releases share this layout. A change here is a new layout: old releases have to refuse it, and new ones the old layout.
const layout1 = `CREATE TABLE IF NOT EXISTS "dlock_leases" (
  key TEXT NOT NULL COLLATE BINARY PRIMARY KEY, -- lock name (the row with an empty key stores the schema version)
  claim TEXT NOT NULL,                          -- ID of the holder or holder group, empty after release
  owner TEXT NOT NULL,                          -- client label for diagnostics, by default host and PID
  version INTEGER NOT NULL,                     -- fencing token, increases with each acquisition
  expires INTEGER NOT NULL                      -- lease expiry, Unix time in milliseconds
) STRICT, WITHOUT ROWID;

CREATE INDEX IF NOT EXISTS "dlock_leases_version" ON "dlock_leases" (version);

INSERT INTO "dlock_leases" (key, claim, owner, version, expires)
VALUES ('', '', 'layout of dlock', 1, 9223372036854775807) ON CONFLICT DO NOTHING;

CREATE TABLE IF NOT EXISTS "dlock_leases_holders" (
  key TEXT NOT NULL COLLATE BINARY,   -- lock name, as in the lease table
  claim TEXT NOT NULL COLLATE BINARY, -- unique ID of the holder or waiter
  holder_group TEXT NOT NULL,         -- equals claim in the lease table for a holder, other values mark waiters
  owner TEXT NOT NULL,                -- client label for diagnostics, by default host and PID
  token INTEGER NOT NULL,             -- fencing token
  expires INTEGER NOT NULL,           -- row expiry, Unix time in milliseconds
  PRIMARY KEY (key, claim)
) STRICT, WITHOUT ROWID;
`;

test("the layout of the table is the one that other releases know", () => {
  expect(schema("sqlite")).toBe(layout1);
});

test("the lease of a release that knows the same layout is honoured, and its token exceeded", async () => {
  const file = join(directory(), "locks.db");
  const other = foreign(file);
  other.exec(layout1);
  other.exec(`INSERT INTO dlock_leases VALUES ('held', 'c1', 'host:1', ${2n ** 60n}, ${Date.now() + 60_000})`);
  other.exec(`INSERT INTO dlock_leases VALUES ('ended', 'c2', 'host:1', ${2n ** 60n}, ${Date.now() - 1})`);
  const provider = open(file);
  expect(await tryAcquire(claim(provider, "held"))).toBeUndefined();
  expect((await provider.inspect("held")).holders).toMatchObject([{ owner: "host:1", fencingToken: 2n ** 60n }]);
  expect(await tryAcquire(claim(provider, "ended"))).toBe(2n ** 60n + 1n);
});

test("what a claim writes is what other releases read", async () => {
  const file = join(directory(), "locks.db");
  const holder = claim(open(file), "key", 60_000, { id: "an id", owner: "host:2" });
  const before = Date.now();
  const token = await tryAcquire(holder);
  const read = "SELECT key, claim, owner, CAST(version AS TEXT) version, expires FROM dlock_leases WHERE key <> ''";
  const side = foreign(file);
  const [row] = side.prepare(read).all() as { expires: number }[];
  expect(row).toEqual({ key: "key", claim: "an id", owner: "host:2", version: String(token), expires: row?.expires });
  expect(row?.expires).toBeGreaterThanOrEqual(before + 60_000);
  expect(row?.expires).toBeLessThan(before + 61_000);
  expect(Number(token) / 1_000 - before).toBeLessThan(1_000);
  await holder.release();
  expect(side.prepare(read).all()).toEqual([{ ...row, claim: "", expires: 0 }]);
});

test("a table with another layout is rejected by whichever call comes first", async () => {
  const file = join(directory(), "locks.db");
  const other = foreign(file);
  other.exec(layout1.replace("of dlock', 1", "of dlock', 2"));
  const provider = open(file);
  for (const use of [
    () => provider.connect(),
    () => provider.createSchema(),
    () => tryAcquire(claim(provider, "key")),
  ]) {
    const refused = use();
    await expect(refused).rejects.toThrow(LockConfigError);
    await expect(refused).rejects.toThrow(/table: "dlock_leases" .* supports layout 2/);
  }
});

test("a holders table that lacks a column is rejected by readers, while writers wait as usual", async () => {
  const file = join(directory(), "locks.db");
  const side = foreign(file);
  side.exec(
    "CREATE TABLE dlock_leases_holders (key TEXT, claim TEXT, owner TEXT, token INTEGER, expires INTEGER, PRIMARY KEY (key, claim))",
  );
  const provider = open(file);
  const refusal = { code: "LOCK_CONFIG", field: "table" };
  await expect(tryAcquire(claim(provider, "key", 60_000, { mode: "shared" }))).rejects.toMatchObject(refusal);
  expect(await tryAcquire(claim(provider, "key"))).toBeTypeOf("bigint");
  side.exec("UPDATE dlock_leases SET claim = 'shared/somebody' WHERE key = 'key'");
  const writer = claim(provider, "key");
  expect(await tryAcquire(writer)).toBeUndefined();
  const turn = writer.waitTurn?.(AbortSignal.timeout(10_000));
  side.exec("UPDATE dlock_leases SET expires = 0 WHERE key = 'key'");
  await turn;
  expect(await tryAcquire(writer)).toBeTypeOf("bigint");
});

test("the printed schema and createSchema may be run again and again", async () => {
  const file = join(directory(), "locks.db");
  const other = foreign(file);
  const provider = open(file);
  await Promise.all([provider.createSchema(), provider.createSchema(), tryAcquire(claim(provider, "key"))]);
  other.exec(schema("sqlite"));
  await provider.createSchema();
  expect((await provider.inspect("key")).holders).toHaveLength(1);
});

test("different tables in one file are independent", async () => {
  const filename = join(directory(), "locks.db");
  const [one, two] = ["one", "Two"].map((table) => {
    const provider = sqlProvider({ filename }, { strategy: "version", table });
    onTestFinished(() => provider.close());
    return provider;
  });
  if (!one || !two) throw new Error();
  expect(await tryAcquire(claim(one, "key"))).toBeTypeOf("bigint");
  expect(await tryAcquire(claim(two, "key"))).toBeTypeOf("bigint");
});

test("a dropped table is recreated, and its holders learn of the loss", async () => {
  const file = join(directory(), "locks.db");
  const provider = open(file);
  const holder = claim(provider, "key");
  const token = await tryAcquire(holder);
  foreign(file).exec("DROP TABLE dlock_leases");
  expect(await holder.renew(1_000)).toBe(false);
  expect(await tryAcquire(claim(provider, "key"))).toBeGreaterThan(token ?? 0n);
});

// Windows cannot delete or replace an open file.
test.skipIf(process.platform === "win32")(
  "a file that was replaced while it was in use is noticed: its holds are lost, and the new file is used",
  async () => {
    const filename = join(directory(), "locks.db");
    const notices: ProviderNotice[] = [];
    const provider = sqlProvider({ filename }, { strategy: "version", emit: (notice) => notices.push(notice) });
    onTestFinished(() => provider.close());
    const holder = claim(provider, "key");
    await tryAcquire(holder);
    for (const part of ["", "-wal", "-shm"]) rmSync(filename + part, { force: true });
    const other = open(filename);
    expect(await tryAcquire(claim(other, "key"))).toBeTypeOf("bigint");
    const both = await Promise.all([
      tryAcquire(claim(provider, "key")),
      holder.renew(1_000),
      tryAcquire(claim(provider, "key")),
    ]);
    expect(both).toEqual([undefined, false, undefined]);
    expect(notices).toMatchObject([{ code: "DATABASE_REPLACED" }]);
  },
);

// Windows cannot delete an open file.
test.skipIf(process.platform === "win32")(
  "a removed file causes a process warning if there is no listener",
  async () => {
    // A process warns only once, so this needs a new one.
    const program = `import { rmSync } from "node:fs";
    import { sqlProvider } from ${JSON.stringify(import.meta.resolve("@dlock/sql"))};
    const provider = sqlProvider({ filename: "locks.db" });
    await provider.createSchema();
    for (const part of ["", "-wal", "-shm"]) rmSync("locks.db" + part, { force: true });
    await provider.inspect("key");
    await provider.close();`;
    const args = ["--input-type=module", "--eval", program];
    const { stderr } = await promisify(execFile)(process.execPath, args, { cwd: directory() });
    expect(stderr).toContain("DLOCK_DATABASE_REPLACED");
  },
);

// On Windows, a symbolic link needs a privilege.
test.skipIf(process.platform === "win32")(
  "a link in the path that leads to another folder, as after a deploy, is a file that was replaced",
  async () => {
    const home = directory();
    for (const release of ["1", "2"]) mkdirSync(join(home, release));
    const link = join(home, "current");
    symlinkSync("1", link);
    const notices: ProviderNotice[] = [];
    const filename = join(link, "locks.db");
    const provider = sqlProvider({ filename }, { strategy: "version", emit: (notice) => notices.push(notice) });
    onTestFinished(() => provider.close());
    const holder = claim(provider, "key");
    await tryAcquire(holder);
    rmSync(link);
    symlinkSync("2", link);
    // No other process has created the new file yet.
    const next = claim(provider, "next");
    expect(await tryAcquire(next)).toBeTypeOf("bigint");
    expect(await tryAcquire(claim(open(filename), "next"))).toBeUndefined();
    expect(await tryAcquire(claim(open(filename), "key"))).toBeTypeOf("bigint");
    expect(await holder.renew(1_000)).toBe(false);
    expect(notices).toMatchObject([{ code: "DATABASE_REPLACED" }]);
  },
);

// On Windows, a symbolic link needs a privilege.
test.skipIf(process.platform === "win32")(
  "if a symlink in the path disappears, the open file stays in use",
  async () => {
    const home = directory();
    const link = join(home, "link.db");
    const file = join(home, "locks.db");
    const other = claim(open(file), "theirs");
    await tryAcquire(other);
    symlinkSync("locks.db", link);
    const provider = open(link);
    const holder = claim(provider, "mine");
    await tryAcquire(holder);
    rmSync(link);
    expect(await tryAcquire(claim(provider, "theirs"))).toBeUndefined();
    expect(await holder.renew(1_000)).toBe(true);
  },
);

test("an unrelated table with the same name is rejected and left alone", async () => {
  const file = join(directory(), "locks.db");
  foreign(file).exec("CREATE TABLE dlock_leases (a TEXT)");
  await expect(open(file).connect()).rejects.toMatchObject({
    code: "LOCK_CONFIG",
    field: "table",
    value: "dlock_leases",
  });
});

test.each(["DROP TABLE", "DELETE FROM"])("a holder warns after %s has removed its lease", async (command) => {
  const filename = join(directory(), "locks.db");
  const notices: ProviderNotice[] = [];
  const provider = sqlProvider({ filename }, { emit: (notice) => notices.push(notice) });
  onTestFinished(() => provider.close());
  const holder = claim(provider, "key");
  await tryAcquire(holder);
  foreign(filename).exec(`${command} dlock_leases`);
  await holder.release();
  expect(notices).toMatchObject([{ code: "TABLE_RESET" }]);
});
