import { memoryProvider } from "@dlock/core/memory";
import { DlockModule, Locks, WithLock } from "@dlock/nestjs";
import { Injectable } from "@nestjs/common";
import { Test } from "@nestjs/testing";
import { expect, test } from "vitest";
import { gate, start } from "./support.js";

const cases = ["onModuleDestroy", "beforeApplicationShutdown", "onApplicationShutdown"].flatMap((hook) =>
  [true, false].flatMap((global) => [true, false].map((isFirst) => ({ hook, global, isFirst }))),
);

test.for(cases)("locks are released before a hook closes their provider: %j", async ({ hook, global, isFirst }) => {
  const steps: string[] = [];
  const backend = { ...memoryProvider(), close: async () => void steps.push("disconnected") };
  const providers = [{ provide: "client", useValue: { [hook]: () => backend.close() } }];
  const database = { module: class Database {}, global, providers, exports: ["client"] };
  const dlock = DlockModule.forRootAsync({
    imports: global ? [] : [database],
    inject: ["client"],
    useFactory: () => ({ backend, on: { released: () => steps.push("released") } }),
  });
  const app = await Test.createTestingModule({ imports: isFirst ? [dlock, database] : [database, dlock] }).compile();
  await app.init();
  const lock = await app.get(Locks).acquire("sync");
  setTimeout(() => void lock.release(), 10);
  await app.close();
  expect(steps).toEqual(["released", "disconnected"]);
});

test("a service can use locks in its last hook, and they are released before afterClose runs", async () => {
  const steps: unknown[] = [];
  const backend = memoryProvider();
  @Injectable()
  class Cache {
    constructor(readonly locks: Locks) {}
    async onApplicationShutdown(): Promise<void> {
      steps.push((await this.locks.acquire("flush")).key);
    }
  }
  const afterClose = async () => steps.push((await backend.inspect!("flush")).holders.length);
  const app = await start({ providers: [Cache] }, { backend, grace: 0, afterClose });
  await app.close();
  expect(steps).toEqual(["flush", 0]);
});

test("a provider that reaches the locks through another one can use them in its last hook", async () => {
  const keys: string[] = [];
  const providers = [
    { provide: "store", inject: [Locks], useFactory: (locks: Locks) => ({ locks }) },
    {
      provide: "cache",
      inject: ["store"],
      useFactory: ({ locks }: { locks: Locks }) => ({
        onApplicationShutdown: () => locks.withLock("flush", ({ key }) => keys.push(key)),
      }),
    },
  ];
  const imports = [DlockModule.forRoot({ backend: memoryProvider() })];
  const app = await (await Test.createTestingModule({ imports, providers }).compile()).init();
  await app.close();
  expect(keys).toEqual(["flush"]);
});

test.for(cases)(
  "a hook that closes nothing finds the locks open, and the ORM connected: %j",
  async ({ hook, global, isFirst }) => {
    const steps: string[] = [];
    class MongooseCoreModule {
      onApplicationShutdown = () => steps.push("disconnected");
    }
    const useLocks = (): Promise<unknown> => app.get(Locks).withLock("job", () => steps.push("worked"));
    const imports = [
      DlockModule.forRoot({ backend: memoryProvider() }),
      { module: MongooseCoreModule, global: true },
      { module: class Queue {}, global, providers: [{ provide: "worker", useValue: { [hook]: useLocks } }] },
    ];
    const app = await Test.createTestingModule({ imports: isFirst ? imports : imports.toReversed() }).compile();
    await app.init();
    await app.close();
    expect(steps).toEqual(["worked", "disconnected"]);
  },
);

test("a last hook can tell a @WithLock method to stop, which ends under its lock", async () => {
  const stop = gate();
  class Importer {
    @WithLock("import")
    async run(): Promise<string> {
      await stop.opened;
      await new Promise((resolve) => setTimeout(resolve, 20));
      return "stopped";
    }
  }
  const app = await start({
    providers: [Importer, { provide: "stop", useValue: { onApplicationShutdown: stop.open } }],
  });
  const acquired = new Promise((resolve) => app.get(Locks).on("acquired", resolve));
  const outcome = app
    .get(Importer)
    .run()
    .catch((error: unknown) => error);
  await acquired;
  await app.close();
  expect(await outcome).toBe("stopped");
});

test("an afterClose that is not a function fails at startup", async () => {
  await expect(start({}, { backend: "memory:", afterClose: 1 as never })).rejects.toMatchObject({
    field: "afterClose",
  });
});

test.for([
  { grace: 20_000, work: () => new Promise((resolve) => setTimeout(resolve, 50)), before: ["committed"] },
  { grace: 20, work: () => new Promise(() => {}), before: [] },
])(
  "with a URL, TypeORM stays connected for a @WithLock method for up to $grace ms",
  async ({ grace, work, before }) => {
    const steps: string[] = [];
    class Consumer {
      @WithLock("order")
      async handle(): Promise<void> {
        await work();
        steps.push("committed");
      }
    }
    class TypeOrmCoreModule {
      onApplicationShutdown = () => steps.push("disconnected");
    }
    const app = await Test.createTestingModule({
      imports: [DlockModule.forRoot({ backend: "memory:", grace }), { module: TypeOrmCoreModule, global: true }],
      providers: [Consumer],
    }).compile();
    await app.init();
    void app.get(Consumer).handle();
    await app.close();
    expect(steps).toEqual([...before, "disconnected"]);
  },
);

test("with a timeout, neither a waiting call nor a silent backend holds up the shutdown", async () => {
  const memory = memoryProvider();
  const never = () => new Promise<void>(() => {});
  const claim: typeof memory.claim = (request) => Object.assign(memory.claim(request), { release: never });
  const codes: unknown[] = [];
  @Injectable()
  class Server {
    constructor(readonly locks: Locks) {}
    async beforeApplicationShutdown(): Promise<void> {
      await this.locks.acquire("k").catch(({ code }) => codes.push(code));
    }
  }
  const on = { warning: ({ code }: { code: string }) => codes.push(code) };
  const app = await start({ providers: [Server] }, { backend: { ...memory, claim }, grace: 20, timeout: 50, on });
  await app.get(Locks).acquire("k");
  await app.close();
  expect(codes).toEqual(["LOCK_CLOSED", "NOT_RELEASED"]);
});

test("a timeout that does not exceed the grace period is rejected at startup", async () => {
  await expect(start({}, { backend: "memory:", timeout: 5_000 })).rejects.toMatchObject({ field: "timeout" });
});
