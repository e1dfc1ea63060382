import asyncHooks, { type AsyncHook } from "node:async_hooks";
import { createRequire } from "node:module";
import { createLocks } from "@dlock/core";
import {
  acquireById,
  acquirePermits,
  createTicket,
  leader,
  once,
  releaseTicket,
  runNow,
  streamWithLock,
  striped,
  withLocks,
  withTicket,
} from "@dlock/core/recipes";
import { Locks, Once, runNow as runMethodNow, WithLock } from "@dlock/nestjs";
import { allowNestedTransactions, lockedTransaction, lockInTransaction, sqlProvider } from "@dlock/sql";
import { type Database, isSelected, openPostgres } from "@dlock/testbed";
import * as cls from "@nestjs-cls/transactional";
import { TransactionalAdapterTypeOrm } from "@nestjs-cls/transactional-adapter-typeorm";
import { type DynamicModule, Injectable } from "@nestjs/common";
import { ClsModule } from "nestjs-cls";
import { DataSource, EntityManager, Repository } from "typeorm";
import * as typeorm06 from "typeorm-transactional";
import { storage } from "typeorm-transactional/dist/storage/index.js";
import * as typeorm05 from "typeorm-transactional-0.5";
import { storage as storage05 } from "typeorm-transactional-0.5/dist/storage/index.js";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { gate, start } from "./support.js";

/** A library for declarative transactions, set up on one data source. */
interface Declarative {
  readonly imports: DynamicModule[];
  readonly Transactional: MethodDecorator;
  readonly InNewTransaction: MethodDecorator;
  readonly manager: () => EntityManager;
}

function nestjsCls(source: DataSource, connectionName?: string): Declarative {
  const providers = [{ provide: DataSource, useValue: source }];
  const plugin = new cls.ClsPluginTransactional({
    ...(connectionName && { connectionName }),
    imports: [{ module: class SourceModule {}, providers, exports: [DataSource] }],
    adapter: new TransactionalAdapterTypeOrm({ dataSourceToken: DataSource }),
  });
  const decorator = (propagation: cls.Propagation) =>
    connectionName ? cls.Transactional(connectionName, propagation) : cls.Transactional(propagation);
  return {
    imports: [ClsModule.forRoot({ global: true, plugins: [plugin] })],
    Transactional: decorator(cls.Propagation.Required),
    InNewTransaction: decorator(cls.Propagation.RequiresNew),
    manager: () => cls.TransactionHost.getInstance<TransactionalAdapterTypeOrm>(connectionName).tx,
  };
}

function typeormTransactional(
  dataSource: DataSource,
  driver: "CLS_HOOKED" | "ASYNC_LOCAL_STORAGE",
  name: string,
  typeorm: typeof typeorm05 | typeof typeorm06 = typeorm06,
): Declarative {
  typeorm.initializeTransactionalContext({ storageDriver: typeorm.StorageDriver[driver] });
  typeorm.addTransactionalDataSource({ dataSource, name });
  onTestFinished(() => void typeorm.deleteDataSourceByName(name));
  return {
    imports: [],
    Transactional: typeorm.Transactional({ connectionName: name }),
    InNewTransaction: typeorm.Transactional({ connectionName: name, propagation: typeorm.Propagation.REQUIRES_NEW }),
    manager: () => dataSource.manager,
  };
}

const setups: readonly [string, (source: DataSource) => Declarative][] = [
  ["@nestjs-cls/transactional", (source) => nestjsCls(source)],
  ["@nestjs-cls/transactional, on a named connection", (source) => nestjsCls(source, "bank")],
  ["typeorm-transactional", (source) => typeormTransactional(source, "CLS_HOOKED", "default")],
  [
    "typeorm-transactional, on AsyncLocalStorage and a named data source",
    (source) => typeormTransactional(source, "ASYNC_LOCAL_STORAGE", "bank"),
  ],
  [
    "typeorm-transactional 0.5, on AsyncLocalStorage",
    (source) => typeormTransactional(source, "ASYNC_LOCAL_STORAGE", "bank", typeorm05),
  ],
];

describe.runIf(isSelected("postgres"))("@Transactional()", () => {
  let database: Database;
  beforeAll(async () => {
    database = await openPostgres();
    return () => database.stop();
  });

  // typeorm-transactional patches TypeORM and installs async hooks in the process, which later test files share.
  const hooks: AsyncHook[] = [];
  const patched = [Repository.prototype, EntityManager.prototype].map(
    (prototype) => [prototype, Object.getOwnPropertyDescriptors(prototype)] as const,
  );
  const { createHook } = asyncHooks;
  beforeAll(() => {
    const spy = vi.spyOn(asyncHooks, "createHook").mockImplementation((callbacks) => {
      const hook = createHook(callbacks);
      hooks.push(hook);
      return hook;
    });
    return () => {
      spy.mockRestore();
      for (const hook of hooks) hook.disable();
      Reflect.deleteProperty(Repository.prototype, "manager");
      for (const [prototype, members] of patched) Object.defineProperties(prototype, members);
    };
  });

  describe.each(setups)("of %s", (_, setUp) => {
    // typeorm-transactional would keep its first storage driver.
    afterAll(() => {
      for (const each of [storage, storage05]) Reflect.deleteProperty(each, "driver");
    });

    async function open() {
      await database.query("DROP TABLE IF EXISTS account");
      await database.query("CREATE TABLE account AS SELECT 100 AS balance");
      const source = await new DataSource({ type: "postgres", url: database.url }).initialize();
      onTestFinished(() => source.destroy());
      const { imports, Transactional, InNewTransaction, manager } = setUp(source);
      const balance = async (from = manager()) =>
        (await from.query<[{ balance: number }]>("SELECT balance FROM account"))[0].balance;
      const withdraw = async (from = manager()) => {
        await from.query("UPDATE account SET balance = $1", [(await balance(from)) - 10]);
      };

      @Injectable()
      class Bank {
        @Transactional
        async transact<Result>(task: () => Promise<Result>): Promise<Result> {
          return task();
        }

        @WithLock("account")
        @Transactional
        async withdraw(): Promise<void> {
          await withdraw();
        }

        @WithLock("account", { warnInTransaction: false })
        @InNewTransaction
        async withdrawSeparately(): Promise<void> {
          await withdraw();
        }
      }

      const app = await start({ imports, providers: [Bank] });
      const locks = app.get(Locks);
      const warned: unknown[] = [];
      locks.on("warning", ({ code, key }) => code === "RELEASED_BEFORE_COMMIT" && warned.push(key));
      return { bank: app.get(Bank), locks, warned, source, manager, balance, withdraw };
    }

    const fiveTimes = (call: () => Promise<unknown>) => Promise.all(Array.from({ length: 5 }, call));

    test("refuses every exclusive lock that would end inside it, before the task runs", async () => {
      const { bank, locks, balance } = await open();
      const task = vi.fn();
      const ticket = await createTicket(await locks.acquire("ticket"), { ttl: 60_000 });
      await bank.transact(async () => {
        const calls = [
          bank.withdraw(),
          locks.tryWithLock("a", task),
          locks.acquire("b"),
          locks.tryAcquire("c"),
          withLocks(locks, ["d", "e"], task),
          striped(locks, "f", 3).withAnyStripe(task),
          striped(locks, "g", 3).withAnyStripe({ waitTimeout: 0 }, task),
          runNow(locks, "job", task),
          withTicket(locks, ticket, { retryTtl: 0 }, task),
        ];
        const refusal = { status: "rejected", reason: { code: "LOCK_CONFIG", field: "call" } };
        expect(await Promise.allSettled(calls)).toMatchObject(calls.map(() => refusal));
      });
      expect(task).not.toHaveBeenCalled();
      expect(await balance()).toBe(100);
      expect(await withTicket(locks, ticket, { retryTtl: 0 }, () => "valid")).toEqual({ result: "valid" });
    });

    test.each([{ warnInTransaction: false }, { detached: true }])("accepts its own advice %j", async (advice) => {
      const { bank, locks } = await open();
      const ticket = await createTicket(await locks.acquire("ticket"), { ttl: 60_000 });
      class Reports {
        @Once("report", { every: 60_000, ...advice })
        async send(): Promise<string> {
          return "ran";
        }
      }
      const reports = (await start({ providers: [Reports] })).get(Reports);
      const task = () => "ran";
      await bank.transact(async () => {
        expect(await runNow(locks, "job", advice, task)).toBe("ran");
        expect(await withTicket(locks, ticket, { retryTtl: 0, ...advice }, task)).toEqual({ result: "ran" });
        expect(await runMethodNow(reports, "send")).toBe("ran");
      });
    });

    test("allows the other locks, and warns once for each key pattern that is released inside it", async () => {
      const { bank, locks, warned, source } = await open();
      const ticket = await createTicket(await locks.acquire("ticket"), { ttl: 60_000 });
      const stream = await bank.transact(async () => {
        for (const key of ["order:1", "order:2"]) await locks.withLock(key, { mode: "shared" }, () => {});
        await (await acquirePermits(locks, "permits", { limit: 3, permits: 2 })).release();
        await releaseTicket(locks, ticket);
        await lockedTransaction(locks, source, ["inner", "other"], { warnInTransaction: false }, () => {});
        await locks.withLock("unrelated", { warnInTransaction: false }, () => {});
        expect(warned).toEqual(["order:1", "permits", "ticket"]);
        await locks.withLock("detached", { detached: true }, () => {});
        await once(locks, "job", { every: 60_000 }, () => {});
        await acquireById(locks, "by-id", "id", { ttl: 60_000 });
        const terms = leader(locks, "leader").terms();
        await terms.next();
        await terms.return?.();
        return streamWithLock(locks, "stream", async function* () {
          yield 1;
        });
      });
      for await (const item of stream) expect(item).toBe(1);
    });

    test("stops warning after ten key patterns", async () => {
      const { bank, locks, warned } = await open();
      await bank.transact(async () => {
        for (const name of "abcdefghijkl") await locks.withLock(`user:${name}`, { mode: "shared" }, () => {});
      });
      expect(warned).toHaveLength(10);
    });

    test("does not warn if the lock outlasts the transaction", async () => {
      const { bank, locks, warned } = await open();
      await locks.withLock("outer", () => bank.transact(() => locks.withLock("outer", { reentrant: true }, () => {})));
      const committed = gate();
      let background: Promise<void> | undefined;
      await bank.transact(() =>
        bank.transact(async () => {
          background = locks.withLock("background", () => committed.opened);
        }),
      );
      committed.open();
      await background;
      expect(warned).toEqual([]);
    });

    test("loses no update with the lock outermost", { retry: 0 }, async () => {
      const { bank, warned, balance } = await open();
      await fiveTimes(() => bank.withdraw());
      expect([await balance(), warned]).toEqual([50, []]);
    });

    test("loses no update with lockInTransaction on the current transaction", { retry: 0 }, async () => {
      const { bank, manager, balance, withdraw } = await open();
      const provider = sqlProvider({ url: database.url });
      onTestFinished(() => provider.close());
      await provider.createSchema();
      await fiveTimes(() =>
        bank.transact(async () => {
          await lockInTransaction(manager(), "account", { locks: provider });
          await withdraw();
        }),
      );
      expect(await balance()).toBe(50);
    });

    test("refuses a lockedTransaction, whose task could join it, unless a test suite allows that", async () => {
      const { bank, locks, source, balance, withdraw } = await open();
      const call = (keys: string | string[]) =>
        bank.transact(() => lockedTransaction(locks, source, keys as string, () => withdraw()));
      const refusal = { code: "LOCK_CONFIG", field: "call", transactionOutcome: "rolled-back" };
      await Promise.all(["account", ["a", "b"]].map((keys) => expect(call(keys)).rejects.toMatchObject(refusal)));
      expect(await balance()).toBe(100);
      onTestFinished(allowNestedTransactions());
      await call("account");
      expect(await balance()).toBe(90);
    });

    test("joins a lockedTransaction only if that begins through the library", async () => {
      const { bank, locks, warned, source, manager, balance, withdraw } = await open();
      const wrapper = {
        async transaction<Result>(scope: (own: EntityManager) => Promise<Result>): Promise<Result> {
          let result: Result | undefined;
          await bank.transact(async () => (result = await scope(manager())));
          return result as Result;
        },
      };
      const failing = () => bank.transact(() => withdraw()).then(() => Promise.reject(new Error("boom")));
      await expect(lockedTransaction(locks, wrapper, "account", failing)).rejects.toThrow("boom");
      expect(await balance()).toBe(100);
      await expect(lockedTransaction(locks, source, "account", failing)).rejects.toThrow("boom");
      expect(await balance()).toBe(90);
      await lockedTransaction(locks, wrapper, "account", () => bank.transact(() => withdraw()));
      expect([await balance(), warned]).toEqual([80, []]);
    });

    test("loses no update with a new transaction under the lock", { retry: 0 }, async () => {
      const { bank, locks, warned, source, balance, withdraw } = await open();
      await fiveTimes(() =>
        bank.transact(async () => {
          await bank.withdrawSeparately();
          await lockedTransaction(locks, source, "account", { warnInTransaction: false }, (own) => withdraw(own));
        }),
      );
      expect([await balance(), warned]).toEqual([0, []]);
    });
  });
});

// Like those of Prisma, Drizzle and Kysely, this adapter's transactions do not show that they have ended.
test("nestjs-cls tells an open transaction of any library from one that a timer has inherited", async () => {
  // Without `DlockModule`, dlock finds only the CommonJS build.
  const { TransactionHost } = createRequire(import.meta.url)("@nestjs-cls/transactional") as typeof cls;
  const onWarning = vi.fn();
  const locks = await createLocks("memory:", { on: { warning: onWarning } });
  onTestFinished(() => locks.close());
  const host = new TransactionHost<cls.TransactionalAdapter<object, object, object>>({
    connectionName: "opaque",
    extraProviderTokens: [],
    enableTransactionProxy: false,
    defaultTxOptions: {},
    getFallbackInstance: () => ({}),
    wrapWithTransaction: async (_, work, setTransaction) => {
      setTransaction({});
      return work();
    },
  });
  const joined = <Result>(task: () => Promise<Result>) => host.withTransaction(() => host.withTransaction(task));
  await expect(joined(() => locks.withLock("key", () => {}))).rejects.toMatchObject({ field: "call" });

  const committed = gate();
  const background = await joined(async () => [
    locks.withLock("key", () => "not awaited"),
    committed.opened.then(() => locks.withLock("key", () => "later")),
  ]);
  committed.open();
  expect(await Promise.all(background)).toEqual(["not awaited", "later"]);
  expect(onWarning).not.toHaveBeenCalled();
});
