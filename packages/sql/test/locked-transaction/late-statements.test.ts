import { execFile } from "node:child_process";
import { once } from "node:events";
import { createRequire } from "node:module";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { createLocks, type Lock } from "@dlock/core";
import { lockedTransaction, type LockedTransactionOptions } from "@dlock/sql";
import { fuzzSeed } from "@dlock/testbed";
import { Random } from "@dlock/testbed/random";
import { createPool as createMariadbPool, type PoolConnection as MariadbConnection } from "mariadb";
import mysql from "mysql2/promise";
import pg from "pg";
import { from as copyFrom, to as copyTo } from "pg-copy-streams";
import Cursor from "pg-cursor";
import QueryStream from "pg-query-stream";
import { beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { newTable, openServers, type Server } from "../helpers/server.js";

interface Connection {
  query(sql: string): Promise<unknown>;
  execute?(sql: string): Promise<unknown>;
}

interface Pool {
  query(sql: string): Promise<unknown>;
  end(): Promise<void>;
}

const require = createRequire(import.meta.url);
const soldOut = new Error("sold out");
const closed = /closed/;

// These tasks overlap their statements on purpose, which pg deprecates. It warns only once in a process, so each test
// may get that warning, but no other deprecation.
beforeEach(() => {
  const emitWarning = process.emitWarning.bind(process) as (...args: unknown[]) => void;
  const deprecations: unknown[] = [];
  const spy = vi.spyOn(process, "emitWarning").mockImplementation((...args: unknown[]) => {
    if (args[1] === "DeprecationWarning") deprecations.push(args[0]);
    else emitWarning(...args);
  });
  onTestFinished(() => {
    spy.mockRestore();
    for (const message of deprecations) expect(message).toMatch(/^Calling client.query\(\) when the client is already/);
  });
});

/** Each pool has one connection, so that a second session shows that the first was closed. */
const openPool = {
  pg: (url: string): Pool => new pg.Pool({ connectionString: url, max: 1 }),
  "pg-oldest": (url: string): Pool => new (require("pg-oldest") as typeof pg).Pool({ connectionString: url, max: 1 }),
  mysql2: (url: string): Pool => mysql.createPool({ uri: url.replace(/^mariadb:/, "mysql:"), connectionLimit: 1 }),
  mariadb: (url: string): Pool =>
    createMariadbPool(`${url.replace(/^mysql:/, "mariadb:")}?connectionLimit=1&allowPublicKeyRetrieval=true`),
};
type Driver = keyof typeof openPool;

const cases = (await openServers("postgres", "mariadb", "mysql")).flatMap((server) => {
  const drivers: Driver[] = server.postgres ? ["pg", "pg-oldest"] : ["mysql2", "mariadb"];
  return drivers.map((driver) => ({ ...server, driver }));
});

async function setUp<Client = Connection>({ database, postgres, driver }: Server & { readonly driver: Driver }) {
  const [pool, table, locks] = [openPool[driver](database.url), newTable(), await createLocks("memory:")];
  onTestFinished(async () => void (await Promise.all([pool.end(), locks.close()])));
  await database.query(`CREATE TABLE ${table} (id int)`);
  const run = <Result>(task: (client: Client, lock: Lock) => Result, options: LockedTransactionOptions = {}) =>
    lockedTransaction(locks, pool as pg.Pool, table, options, (client, lock) => task(client as Client, lock));

  /** Fails a task while its other branch waits for a reply. Resolves with what that branch did next, or its error. */
  async function failBeside(next: (client: Client) => unknown): Promise<unknown> {
    let branch: Promise<unknown> | undefined;
    const failing = run((client) => {
      branch = (client as Connection).query(insert(1)).then(() => next(client));
      return Promise.all([branch, Promise.reject(soldOut)]);
    });
    await expect(failing).rejects.toBe(soldOut);
    return branch?.catch((error: unknown) => error);
  }

  const insert = (id: number) => `INSERT INTO ${table} VALUES (${id})`;
  const ids = async () => (await database.query(`SELECT id FROM ${table} ORDER BY id`)).map(({ id }) => id);
  const session = async () => {
    const reply = await pool.query(`SELECT concat('session ', ${postgres ? "pg_backend_pid()" : "connection_id()"})`);
    return /session \d+/.exec(JSON.stringify(postgres ? (reply as pg.QueryResult).rows : reply))![0];
  };
  return { pool, table, locks, run, failBeside, insert, ids, session };
}

describe.each(cases)("a pool of $driver on $name", (server) => {
  const { driver, postgres, database } = server;
  const methods = postgres ? (["query"] as const) : (["query", "execute"] as const);

  test.each(methods)("a branch's next %s fails instead of writing after the ROLLBACK", async (method) => {
    const { run, failBeside, insert, ids, session } = await setUp(server);
    const before = await session();
    expect(String(await failBeside((client) => client[method]?.(insert(2))))).toMatch(closed);
    await run((client) => client.query(insert(3)));
    expect(await ids()).toEqual([3]);
    expect(await session()).not.toBe(before);
  });

  test("the connection is closed after a lost lock, whatever the task throws", async () => {
    const { run, insert, ids } = await setUp(server);
    let kept: Connection | undefined;
    const task = async (client: Connection, lock: Lock) => {
      kept = client;
      await once(lock.signal as AbortSignal, "abort");
      throw soldOut;
    };
    await expect(run(task, { ttl: 500, autoRenew: false })).rejects.toBe(soldOut);
    await expect(kept?.query(insert(1))).rejects.toThrow(closed);
    expect(await ids()).toEqual([]);
  });

  test("a task that fails alone leaves its connection in the pool, unchanged", async () => {
    const { run, failBeside, insert, ids, session } = await setUp(server);
    const before = await session();
    for (const hasOwnQuery of [false, true]) {
      let [kept, members]: [object?, object?] = [];
      const failing = run(async (client) => {
        if (hasOwnQuery) client.query = client.query.bind(client);
        await client.query(insert(1));
        [kept, members] = [client, Object.entries(client).filter(([, value]) => typeof value === "function")];
        throw soldOut;
      });
      await expect(failing).rejects.toBe(soldOut);
      expect(Object.entries(kept ?? {}).filter(([, value]) => typeof value === "function")).toEqual(members);
    }
    await expect(run((client) => client.query("SELECT * FROM no_such_table"))).rejects.toThrow("no_such_table");
    expect(await failBeside(() => "no further statement")).toBe("no further statement");
    expect([await session(), await ids()]).toEqual([before, []]);
  });

  // The other pools create a new object for each checkout.
  test.runIf(postgres)("a wrapper that a branch takes off during the ROLLBACK stays off", async () => {
    const { run, insert } = await setUp(server);
    const logged = vi.fn();
    const failing = run((client) => {
      const query = client.query.bind(client);
      client.query = (sql) => query(sql).finally(logged);
      const branch = client.query(insert(1)).finally(() => Object.assign(client, { query }));
      return Promise.all([branch, Promise.reject(soldOut)]);
    });
    await expect(failing).rejects.toBe(soldOut);
    logged.mockClear();
    await run((client) => client.query(insert(2)));
    expect(logged).not.toHaveBeenCalled();
  });

  test.runIf(postgres).each(["at once", "later", "rewritten"])(
    "a proxy that forwards statements %s keeps working",
    async (when) => {
      const { pool, table, locks, insert, ids } = await setUp(server);
      let calls = 0;
      const forwardTo = (client: pg.PoolClient) => async (sql: string) => {
        if (++calls > 100) throw new Error("The proxy calls itself.");
        if (when !== "at once") await Promise.resolve();
        if (when === "rewritten") await client.query("SELECT 1");
        return client.query(when === "rewritten" ? `${sql} /* traced */` : sql);
      };
      const get = (client: pg.PoolClient, name: string): unknown =>
        name === "query" ? forwardTo(client) : Reflect.get(client, name);
      const proxied = { totalCount: 0, connect: async () => new Proxy(await (pool as pg.Pool).connect(), { get }) };
      const run = (task: (client: Connection) => unknown) => lockedTransaction(locks, proxied as pg.Pool, table, task);
      await expect(run(() => Promise.reject(soldOut))).rejects.toBe(soldOut);
      await run((client) => client.query(insert(1)));
      const branch = (client: Connection) => client.query(insert(2)).then(() => client.query(insert(3)));
      await expect(run((client) => Promise.all([branch(client), Promise.reject(soldOut)]))).rejects.toBe(soldOut);
      await run((client) => client.query(insert(4)));
      expect(await ids()).toEqual([1, 4]);
    },
  );

  describe("behind a wrapper that sends one statement at a time", () => {
    type Send = (...args: unknown[]) => Promise<unknown>;
    type Methods = Record<string, Send>;

    function newQueue(): (send: Send) => Send {
      let tail: Promise<unknown> = Promise.resolve();
      return (send) =>
        (...args) => {
          const reply = tail.then(() => send(...args));
          tail = reply.catch(() => {});
          return reply;
        };
    }

    function queueingProxy(client: Methods, names: readonly string[]): Methods {
      const queued = newQueue();
      const get = (_: Methods, name: string): unknown => {
        if (names.includes(name)) return queued((...args) => client[name]!(...args));
        return typeof client[name] === "function" ? client[name].bind(client) : client[name];
      };
      return new Proxy(client, { get });
    }

    function wrapPool(pool: Pool, wrap: (client: Methods) => object): pg.Pool {
      const checkOut = async () => wrap(await (pool as unknown as Record<string, () => Promise<Methods>>)[opens]!());
      const wrapped = postgres ? { totalCount: 0, connect: checkOut } : { query() {}, getConnection: checkOut };
      return wrapped as unknown as pg.Pool;
    }

    /** Fails a task with three statements in the queue, and resolves with what became of them and of a later one. */
    async function failBehind(wrap: (client: Methods) => object): Promise<string[]> {
      const { pool, table, locks, insert, ids } = await setUp(server);
      let statements: Promise<unknown>[] = [];
      const failing = lockedTransaction(locks, wrapPool(pool, wrap), table, (client) => {
        statements = [1, 2, 3].map((id) => client.query(insert(id)));
        statements.push(statements[2]!.then(() => client.query(insert(4))));
        return Promise.all([...statements, Promise.reject(soldOut)]);
      });
      await expect(failing).rejects.toBe(soldOut);
      const results = await Promise.allSettled(statements);
      expect([await ids(), (await locks.inspect(table)).holders]).toEqual([[], []]);
      return results.map(({ status }) => status);
    }

    const opens = postgres ? "connect" : "getConnection";
    const wrappers: Record<string, (client: Methods) => object> = {
      "a proxy": (client) => queueingProxy(client, ["query"]),
      "a proxy that also queues pings": (client) => queueingProxy(client, ["query", "ping"]),
      "a replaced method": (client) => Object.assign(client, { query: newQueue()(client["query"]!.bind(client)) }),
    };

    test.each(Object.entries(wrappers))("as %s, the queued statements run and are undone", async (_, wrap) => {
      expect((await failBehind(wrap)).slice(0, 3)).toEqual(["fulfilled", "fulfilled", "fulfilled"]);
    });

    test("a statement that a proxy delays until the call has ended is not committed", async () => {
      let endDelay = (): void => {};
      const delay = new Promise<void>((resolve) => (endDelay = resolve));
      let late: Promise<unknown> | undefined;
      const { pool, table, locks, insert, ids } = await setUp(server);
      const delaying = (client: Methods): Methods => {
        const proxy = queueingProxy(client, ["query"]);
        const query: Send = (sql) =>
          sql === insert(2) ? delay.then(() => client["query"]!(sql)) : proxy["query"]!(sql);
        return new Proxy(proxy, { get: (_, name: string) => (name === "query" ? query : proxy[name]) });
      };
      const failing = lockedTransaction(locks, wrapPool(pool, delaying), table, (client) => {
        const first = client.query(`SELECT ${postgres ? "pg_sleep" : "sleep"}(0.05)`);
        late = client.query(insert(1)).then(() => client.query(insert(2)));
        return Promise.all([first, late, Promise.reject(soldOut)]);
      });
      await expect(failing).rejects.toBe(soldOut);
      endDelay();
      await expect(late).rejects.toThrow(closed);
      expect(await ids()).toEqual([]);
    });

    test.runIf(driver === "mariadb")("an execute that a proxy passes on during the ping is not committed", async () => {
      const { table, locks, insert, ids } = await setUp(server);
      // Without pipelining, `execute` takes two round trips on MariaDB too.
      const url = database.url.replace(/^mysql:/, "mariadb:");
      const pool = createMariadbPool(`${url}?connectionLimit=1&allowPublicKeyRetrieval=true&pipelining=false`);
      onTestFinished(() => pool.end());
      const binding = (client: Methods) => queueingProxy(client, []);
      const failing = lockedTransaction(locks, wrapPool(pool, binding), table, (client) => {
        const branch = client.query(insert(1)).then(() => (client as Connection).execute!(insert(2)));
        return Promise.all([branch, Promise.reject(soldOut)]);
      });
      await expect(failing).rejects.toBe(soldOut);
      // The pool's next statement runs after whatever the connection had queued.
      await pool.query("SELECT 1");
      expect(await ids()).toEqual([]);
    });

    test.runIf(driver === "mysql2")("a queue that calls another method does not block the call", async () => {
      const query = (client: Methods) =>
        newQueue()((sql) => client[String(sql).startsWith("INSERT") ? "execute" : "raw"]!(sql));
      const results = await failBehind((client) =>
        Object.assign(client, { raw: client["query"], query: query(client) }),
      );
      expect(results.at(-1)).toBe("rejected");
    });

    test.runIf(driver === "mysql2")("such a queue in a class of the application does not block it either", async () => {
      class Serial {
        readonly #queued = newQueue();
        readonly #client: Methods;
        constructor(client: Methods) {
          this.#client = client;
        }
        query(sql: string) {
          return this.#queued(() => (sql.startsWith("INSERT") ? this.execute(sql) : this.#client["query"]!(sql)))();
        }
        execute = (sql: string) => this.#client["execute"]!(sql);
        rollback = () => this.#client["rollback"]!();
        ping = () => this.#client["ping"]!();
        release = () => this.#client["release"]!();
        destroy = () => this.#client["destroy"]!();
      }
      expect((await failBehind((client) => new Serial(client))).at(-1)).toBe("rejected");
    });

    test.runIf(postgres)("a ROLLBACK that waits for a later statement does not block the call", async () => {
      const results = await failBehind((client) => {
        const proxy = queueingProxy(client, ["query"]);
        const query: Send = (sql) => {
          const reply = proxy["query"]!(sql);
          return sql === "ROLLBACK" ? reply.then(() => proxy["query"]!("RESET ALL")) : reply;
        };
        return new Proxy(proxy, { get: (_, name: string) => (name === "query" ? query : proxy[name]) });
      });
      expect(results).toEqual(["fulfilled", "fulfilled", "fulfilled", "rejected"]);
    });
  });

  test("a slow statement ends before its plain connection is closed", async () => {
    const { run, insert, ids } = await setUp(server);
    let slow: Promise<unknown> | undefined;
    const failing = run((client) => {
      const branch = client.query(insert(1)).then(() => client.query(insert(2)));
      slow = client.query(`SELECT ${postgres ? "pg_sleep" : "sleep"}(1.5)`);
      return Promise.all([branch, slow, Promise.reject(soldOut)]);
    });
    await expect(failing).rejects.toBe(soldOut);
    await expect(slow).resolves.toBeDefined();
    expect(await ids()).toEqual([]);
  });

  test.runIf(postgres)("a mock that serves several failing tasks at once is unchanged afterwards", async () => {
    const { table, locks } = await setUp(server);
    const query = vi.fn<() => Promise<object>>().mockResolvedValue({ rows: [] });
    const client = { query, on() {}, off() {}, release() {} };
    const pool = { totalCount: 0, connect: async () => client } as unknown as pg.Pool;
    const fail = (key: string) => lockedTransaction(locks, pool, table + key, () => Promise.reject(soldOut));
    const errors = await Promise.all(["a", "b"].map((key) => fail(key).catch((error: unknown) => error)));
    expect(errors).toEqual([soldOut, soldOut]);
    expect(client.query).toBe(query);
  });

  test.runIf(driver === "mariadb")("a running execute is rolled back if the pool does not pipeline", async () => {
    const { table, locks, insert, ids } = await setUp(server);
    const url = database.url.replace(/^mysql:/, "mariadb:");
    const pool = createMariadbPool(`${url}?connectionLimit=1&allowPublicKeyRetrieval=true&permitLocalInfile=true`);
    onTestFinished(() => pool.end());
    let branch: Promise<unknown> | undefined;
    const failing = lockedTransaction(locks, pool, table, (client) => {
      branch = client.execute(insert(1));
      throw soldOut;
    });
    await expect(failing).rejects.toBe(soldOut);
    await branch;
    expect(await ids()).toEqual([]);
  });

  test("a task fails while fake timers stand still", async () => {
    const { failBeside, insert, session } = await setUp(server);
    await session();
    vi.useFakeTimers({ toFake: ["setImmediate"] });
    onTestFinished(() => void vi.useRealTimers());
    expect(String(await failBeside((client) => client.query(insert(2))))).toMatch(closed);
  });

  test(`random transactions leave no row of a failed task (seed ${fuzzSeed})`, { timeout: 120_000 }, async () => {
    const { run, table, insert, ids } = await setUp(server);
    const random = new Random(fuzzSeed);
    const [expected, branches]: [number[], Promise<unknown>[]] = [[], []];
    for (let id = 0; id < 300; id++) {
      const steps = [insert(id), insert(id), `SELECT count(*) FROM ${table}`];
      const plans = Array.from({ length: 1 + random.below(4) }, () =>
        Array.from({ length: 1 + random.below(4) }, () => ({
          method: random.pick(methods),
          sql: random.chance(0.1) ? random.pick(["throw", "SELECT * FROM no_such_table"]) : random.pick(steps),
        })),
      );
      const follow = async (client: Connection, plan: (typeof plans)[number]) => {
        for (const { method, sql } of plan) {
          if (sql === "throw") throw soldOut;
          await client[method]?.(sql);
        }
      };
      const call = run((client) => {
        const started = plans.map((plan) => follow(client, plan));
        branches.push(...started);
        return Promise.all(started);
      });
      const [{ status }] = await Promise.allSettled([call]);
      const planned = plans.flat().map(({ sql }) => sql);
      const succeeds = planned.every((sql) => steps.includes(sql));
      expect(status).toBe(succeeds ? "fulfilled" : "rejected");
      if (succeeds) expected.push(...planned.filter((sql) => sql === insert(id)).map(() => id));
    }
    await Promise.allSettled(branches);
    expect(await ids()).toEqual(expected);
  });

  describe.runIf(driver === "pg")("a late statement of another kind gets the driver's error", () => {
    const consume = (stream: Readable) => stream.toArray();
    const itself = <Query extends pg.Submittable>(client: pg.PoolClient, query: Query): Query => {
      expect(client.query(query)).toBe(query);
      return query;
    };
    const kinds: Record<string, (client: pg.PoolClient, table: string) => Promise<unknown>> = {
      cursor: (client, table) => itself(client, new Cursor(`INSERT INTO ${table} VALUES (2) RETURNING id`)).read(1),
      stream: (client, table) => consume(itself(client, new QueryStream(`SELECT * FROM ${table}`))),
      "COPY FROM": (client, table) => pipeline(["2\n"], itself(client, copyFrom(`COPY ${table} FROM STDIN`))),
      "COPY TO": (client, table) => consume(itself(client, copyTo(`COPY ${table} TO STDOUT`))),
      callback: (client, table) => new Promise((resolve) => client.query(`INSERT INTO ${table} VALUES (2)`, resolve)),
    };

    test.each(Object.entries(kinds))("%s", async (_, start) => {
      const { table, failBeside, ids } = await setUp<pg.PoolClient>(server);
      const late = await failBeside((client) => start(client, table));
      expect(late).toMatchObject({ message: "Client was closed and is not queryable" });
      expect(await ids()).toEqual([]);
    });
  });

  test.runIf(driver === "mariadb")("a late batch or stream gets the driver's error", async () => {
    const { table, failBeside, insert, ids } = await setUp<MariadbConnection>(server);
    const batch = await failBeside((client) => client.batch(`INSERT INTO ${table} VALUES (?)`, [[2], [3]]));
    const stream = await failBeside((client) => {
      const rows = client.queryStream(insert(4));
      return rows.toArray().finally(() => (rows as Readable & { close(): void }).close());
    });
    expect([batch, stream]).toMatchObject([{ code: "ER_CMD_CONNECTION_CLOSED" }, { code: "ER_CMD_CONNECTION_CLOSED" }]);
    expect(await ids()).toEqual([]);
  });

  test.runIf(postgres)("a suite with pg-transactional-tests keeps its connection and its fixtures", async () => {
    const file = fileURLToPath(new URL("../child/failed-tasks.mjs", import.meta.url));
    const child = promisify(execFile)(process.execPath, [file, database.url, newTable(), driver], { timeout: 25_000 });
    expect((await child).stdout).toBe("passed");
  });

  test.runIf(!postgres)("a suite that turns transactions into savepoints keeps its connection", async () => {
    const { pool, table, locks, insert } = await setUp(server);
    const connection = await (pool as mysql.Pool).getConnection();
    const query = connection.query.bind(connection) as Connection["query"];
    const savepoints: Record<string, string> = { "START TRANSACTION": "SAVEPOINT a", ROLLBACK: "ROLLBACK TO a" };
    const destroy = connection.destroy.bind(connection);
    Object.assign(connection, { query: (sql: string) => query(savepoints[sql] ?? sql), release() {} });
    await query("START TRANSACTION");
    await query(insert(7));
    const select = `SELECT id FROM ${table}`;
    let branch: Promise<unknown> | undefined;
    const suitePool = { query, getConnection: async () => connection };
    const failing = lockedTransaction(locks, suitePool, table, (client) => {
      const read = (): Promise<unknown> =>
        driver === "mariadb"
          ? (client as unknown as MariadbConnection).queryStream(select).toArray()
          : client.query(select).then(([rows]) => rows);
      branch = client.query(insert(1)).then(read);
      return Promise.all([branch, Promise.reject(soldOut)]);
    });
    await expect(failing).rejects.toBe(soldOut);
    expect(await branch?.finally(destroy)).toEqual([{ id: 7 }]);
  });

  test.runIf(postgres)("a COMMIT that PostgreSQL answers with ROLLBACK rejects, and frees the key", async () => {
    const { run, locks, table, insert, ids } = await setUp(server);
    const paying = run(async (client) => {
      await client.query(insert(1));
      // The second statement arrives after dlock's check, and before its COMMIT.
      void client
        .query("SELECT 1")
        .then(() => client.query("SELECT 1 / 0"))
        .catch(() => {});
    });
    await expect(paying).rejects.toMatchObject({ code: "LOCK_BACKEND", transactionOutcome: "rolled-back" });
    expect([await ids(), (await locks.inspect(table)).holders]).toEqual([[], []]);
  });
});

test.each([undefined, {}, { command: "RELEASE" }])("a COMMIT whose reply is %j is a success", async (reply) => {
  await using locks = await createLocks("memory:");
  const client = { query: async (sql: string) => (sql === "COMMIT" ? reply : {}), on() {}, off() {}, release() {} };
  const pool = { totalCount: 0, connect: async () => client };
  expect(await lockedTransaction(locks, pool, "key", () => "done")).toBe("done");
});

test.each(["reset", "running"])("a task fails if dlock was loaded under fake timers that are %s", async (timers) => {
  const file = fileURLToPath(new URL("../child/loaded-under-fake-timers.mjs", import.meta.url));
  const { stdout } = await promisify(execFile)(process.execPath, [file, timers], { timeout: 25_000 });
  expect(JSON.parse(stdout)).toEqual({ message: "sold out", isClosed: true });
});

test("a mock of pg whose every member is a function is rolled back and returned", async () => {
  await using locks = await createLocks("memory:");
  const client = { query: vi.fn(async () => ({})), on() {}, off() {}, release: vi.fn(), connection() {} };
  const pool = { totalCount: 0, connect: async () => client };
  await expect(lockedTransaction(locks, pool, "key", () => Promise.reject(soldOut))).rejects.toBe(soldOut);
  expect(client.query).toHaveBeenLastCalledWith("ROLLBACK");
  expect(client.release).toHaveBeenCalledExactlyOnceWith(false);
});

test("a test double whose query waits and then calls its execute is rolled back", { timeout: 10_000 }, async () => {
  await using locks = await createLocks("memory:");
  const execute = vi.fn(async (_sql: string) => [[]]);
  const query = (sql: string): Promise<unknown> => Promise.resolve().then(() => connection.execute(sql));
  const connection = { query, execute, release: vi.fn(), destroy() {} };
  const pool = { query, getConnection: async () => connection };
  await expect(lockedTransaction(locks, pool, "key", () => Promise.reject(soldOut))).rejects.toBe(soldOut);
  expect(execute).toHaveBeenLastCalledWith("ROLLBACK");
  expect(connection.release).toHaveBeenCalledOnce();
});
