// These tests count, and time nothing: the cost of an operation must not depend on how many came before it.
import { createHook } from "node:async_hooks";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createLocks, type Locks } from "@dlock/core";
import * as testbed from "@dlock/testbed";
import { until } from "@dlock/testbed/kit";
import Sqlite from "libsql";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type Operation, type OperationContext, operations, supports } from "../../src/soak/operations.js";

interface Backend {
  readonly name: string;
  readonly url: string;
  /** Counts everything that is stored, whether or not it has expired. */
  readonly countEntries: () => Promise<number>;
}

const quiet = { connect: true, on: { warning() {} } };
const strategies = ["version", "for-update", "advisory"];
const sum = (counts: readonly unknown[]) => counts.reduce((total: number, count) => total + Number(count), 0);

async function started<Server extends { stop(): Promise<void> }>(starting: Promise<Server>): Promise<Server> {
  const server = await starting;
  afterAll(() => server.stop());
  return server;
}

async function tablesOf(database: testbed.Database, table: string): Promise<string[]> {
  const sql = `SELECT table_name AS name FROM information_schema.tables WHERE table_name LIKE '${table}%'`;
  return (await database.query(sql)).map(({ name }) => String(name));
}

async function repeat(count: number, { run }: Pick<Operation, "run">, context: OperationContext): Promise<void> {
  for (let call = 0; call < count; call++) await run(context);
}

// The count begins before any client exists, or a driver's periodic timers would look new when they restart.
const timers = new Set<number>();
const hook = createHook({
  init(id, type) {
    if (type === "Timeout") timers.add(id);
  },
  destroy: (id) => timers.delete(id),
  // Following each promise to its collection would slow down every call.
  trackPromises: false,
}).enable();
afterAll(() => void hook.disable());

const folder = mkdtempSync(join(tmpdir(), "dlock-ageing-"));
afterAll(() => rmSync(folder, { recursive: true }));
const backends: Backend[] = [
  {
    name: "SQLite",
    url: `sqlite:${join(folder, "locks.db")}?driver=libsql`,
    async countEntries() {
      const file = new Sqlite(join(folder, "locks.db"));
      const rows = file.prepare("SELECT 1 FROM dlock_leases UNION ALL SELECT 1 FROM dlock_leases_holders").all();
      file.close();
      return rows.length;
    },
  },
];
if (testbed.isSelected("redis")) {
  const quorum = await started(testbed.startRedisQuorum(3));
  const { url, client } = quorum.nodes[0]!;
  const script = `local sizes, count = { hash = "HLEN", zset = "ZCARD", set = "SCARD", list = "LLEN", string = "EXISTS" }, 0
    for _, key in ipairs(redis.call("KEYS", "*")) do count = count + redis.call(sizes[redis.call("TYPE", key).ok], key) end
    return count`;
  const countEntries = async () => Number(await client.eval(script, 0));
  backends.push({ name: "Redis", url, countEntries }, { name: "a quorum", url: quorum.url, countEntries });
}
if (testbed.isSelected("zookeeper")) {
  const server = await started(testbed.startZooKeeper());
  const countEntries = async () => Number((await server.counters())["znode_count"]);
  backends.push({ name: "ZooKeeper", url: `${server.url}/`, countEntries });
}
if (testbed.isSelected("mongodb")) {
  const { url, client } = await started(testbed.startMongoDB());
  const documents = () => client.db().collection<{ queue?: unknown[] }>("dlock").find().toArray();
  const countEntries = async () => sum((await documents()).map(({ queue = [] }) => 1 + queue.length));
  backends.push({ name: "MongoDB", url, countEntries });
}
const sqlSetups = [];
for (const server of (["postgres", "mariadb"] as const).filter((name) => testbed.isSelected(name))) {
  const isPostgres = server === "postgres";
  const database = await started(isPostgres ? testbed.startPostgres() : testbed.startMariadb());
  for (const [index, strategy] of strategies.entries()) {
    const [name, url] = [`${server} with ${strategy}`, `${database.url}?strategy=${strategy}&table=`];
    const countEntries = async () => {
      // The mark of a forced release has a key of its own, and stays for a day like any released key.
      const selects = (await tablesOf(database, `busy${index}`)).map(
        (table) => `SELECT 1 FROM ${table} ${table.includes("_") ? "" : "WHERE owner <> 'revocation'"}`,
      );
      return (await database.query(selects.join(" UNION ALL "))).length;
    };
    backends.push({ name, url: `${url}busy${index}`, countEntries });
    sqlSetups.push({ name, url: `${url}aged${index}`, table: `aged${index}`, database, isPostgres });
  }
}

describe.each(backends)(
  "on $name, ten times the calls leave no more entries or timers",
  ({ name, url, countEntries }) => {
    // The operations share their clients, because a closed quorum keeps a timer for half a minute.
    let locks: Locks, rival: Locks;
    beforeAll(async () => {
      [locks, rival] = [await createLocks(url, quiet), await createLocks(url, quiet)];
    });
    afterAll(() => Promise.all([locks.close(), rival.close()]));

    test.for(operations)("$name", async (operation, { skip }) => {
      skip(!(await supports({ url }, operation)));
      const context = { locks, rival, key: `${name} ${operation.name}` };
      if (operation.sharesWith) await rival.acquire(context.key, operation.sharesWith);

      await repeat(2, operation, context);
      const before = { entries: await countEntries(), timers: timers.size };
      await repeat(18, operation, context);
      const countWhileBusy = async () => {
        // Redis and MongoDB drop the expired holders of a key with its next acquisition.
        if (operation.sharesWith) await rival.withLock(context.key, operation.sharesWith, () => {});
        return countEntries();
      };
      await expect.poll(countWhileBusy, { message: "entries" }).toBeLessThan(before.entries + 9);
      await expect.poll(() => timers.size, { message: "timers" }).toBeLessThan(before.timers + 9);
    });
  },
);

describe.each(sqlSetups)("on $name, an old table costs no more reads", ({ url, table, database, isPostgres }) => {
  const copies = 6_000;
  const dayUs = 86_400_000_000;
  const keyColumn = isPostgres ? "key" : "`key`";
  const manyLocks: Operation = {
    name: "enough locks to trigger every cleanup",
    run: ({ locks, key }) => repeat(260, operations[0]!, { locks, rival: locks, key }),
  };
  const longCooldown: Operation = {
    name: "a cooldown of a week",
    uses: "cooldowns",
    run: ({ locks, key }) => locks.tryWithLock(key, (lock) => lock.expireIn(7 * 86_400_000)),
  };
  const all = [...operations, longCooldown, manyLocks];
  const readsWhenYoung = new Map<Operation, number>();
  let clients: Pick<OperationContext, "locks" | "rival">;

  async function totalReads(): Promise<number> {
    if (!isPostgres) {
      return sum((await database.query("SHOW GLOBAL STATUS LIKE 'Handler_read%'")).map(({ Value }) => Value));
    }
    // A session of PostgreSQL reports its counts only after seconds, or when it ends.
    const ids = (await database.sessions()).map(({ id }) => id);
    for (const id of ids) await database.terminate(id);
    await until(async () => (await database.sessions()).every(({ id }) => !ids.includes(id)));
    const sql = `SELECT seq_tup_read + idx_tup_fetch AS count FROM pg_stat_user_tables WHERE relname LIKE '${table}%'`;
    return sum((await database.query(sql)).map(({ count }) => count));
  }

  async function readsOf(operation: Operation): Promise<number> {
    const before = await totalReads();
    await repeat(2, operation, { ...clients, key: operation.name });
    return (await totalReads()) - before;
  }

  /** Many operations leave the same kind of row, so this copies one that is free, one expired and one still valid. */
  async function multiplyRows(name: string): Promise<void> {
    const rows = await database.query(`SELECT * FROM ${name} WHERE ${keyColumn} <> ''`);
    const kindOf = (expires: number) => Number(expires > 1) + Number(expires > Date.now() * 1_000 + dayUs);
    const series = isPostgres ? `generate_series(1, ${copies}) AS seq` : `seq_1_to_${copies}`;
    for (const [kind, row] of new Map(rows.map((each) => [kindOf(Number(each["expires"])), each]))) {
      for (const days of [0, 3]) {
        const values = Object.entries(row).map(([column, value]) => {
          if (column === "key") return `concat('copy:${days}:${kind}:', seq)`;
          if (column === "day") return Math.abs(Number(value)) - days;
          return /version|expires|token/.test(column)
            ? Math.max(0, Number(value) - days * dayUs)
            : `'${String(value)}'`;
        });
        await database.query(`INSERT INTO ${name} SELECT ${values.join(", ")} FROM ${series}`);
      }
    }
    await database.query(`ANALYZE ${isPostgres ? "" : "TABLE"} ${name}`);
  }

  /** Its client is closed afterwards, so that no batch of this cleanup falls into a measurement. */
  async function deleteOldCopies(): Promise<void> {
    await using locks = await createLocks(url, quiet);
    const isOld = `${keyColumn} > 'copy:3' AND ${keyColumn} < 'copy:3:2'`;
    const selects = (await tablesOf(database, table)).map((name) => `(SELECT 1 FROM ${name} WHERE ${isOld} LIMIT 1)`);
    await until(async () => {
      await repeat(10, operations[0]!, { locks, rival: locks, key: "traffic" });
      return (await database.query(selects.join(" UNION "))).length === 0;
    }, 200_000);
  }

  const open = async () => ({ locks: await createLocks(url, quiet), rival: await createLocks(url, quiet) });
  const close = () => Promise.all([clients.locks.close(), clients.rival.close()]);
  afterAll(close);
  beforeAll(async () => {
    clients = await open();
    for (const operation of all) {
      if (await supports({ url }, operation)) readsWhenYoung.set(operation, await readsOf(operation));
    }
    expect(readsWhenYoung.get(manyLocks), "the server counts reads").toBeGreaterThan(500);
    await close();
    for (const name of await tablesOf(database, table)) await multiplyRows(name);
    await deleteOldCopies();
    clients = await open();
  });

  test.for(all)("$name", async (operation, { skip }) => {
    // An operation has no count if the backend lacks its feature.
    const young = readsWhenYoung.get(operation) ?? skip();
    // The margin covers polls, whose number varies. Each client may also scan each table once a minute.
    const limit = 2 * young + copies / 3;
    let reads = await readsOf(operation);
    for (let round = 0; round < 4 && reads >= limit; round++) {
      // One scan can outlast several rounds.
      await until(async () => (await database.sessions()).every(({ state }) => /^(?:idle|sleep)/i.test(state)));
      reads = await readsOf(operation);
    }
    expect(reads).toBeLessThan(limit);
  });
});
