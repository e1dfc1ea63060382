import { memoryProvider } from "@dlock/core/memory";
import { DlockModule, Locks, WithLock } from "@dlock/nestjs";
import { Injectable } from "@nestjs/common";
import { Test } from "@nestjs/testing";
import { expect, test } from "vitest";
import { start } from "./support.js";

const onSharedClient = () => ({ ...memoryProvider(), [Symbol.for("dlock.sharesClient")]: true });

const cases = ["onModuleDestroy", "beforeApplicationShutdown", "onApplicationShutdown"].flatMap((hook) =>
  [true, false].flatMap((global) => [true, false].map((isFirst) => ({ hook, global, isFirst }))),
);

test.for(cases)("locks are released before an injected client closes: %j", async ({ hook, global, isFirst }) => {
  const steps: string[] = [];
  const providers = [{ provide: "client", useValue: { [hook]: () => steps.push("disconnected") } }];
  const database = { module: class Database {}, global, providers, exports: ["client"] };
  const dlock = DlockModule.forRootAsync({
    imports: global ? [] : [database],
    inject: ["client"],
    useFactory: () => ({ backend: onSharedClient(), on: { released: () => steps.push("released") } }),
  });
  const app = await Test.createTestingModule({ imports: isFirst ? [dlock, database] : [database, dlock] }).compile();
  await app.init();
  const lock = await app.get(Locks).acquire("sync");
  setTimeout(() => void lock.release(), 10);
  await app.close();
  expect(steps).toEqual(["released", "disconnected"]);
});

test("a service can use locks in its last hook, before a client that was not injected closes", async () => {
  const steps: unknown[] = [];
  const backend = memoryProvider();
  @Injectable()
  class Cache {
    constructor(readonly locks: Locks) {}
    async onApplicationShutdown(): Promise<void> {
      steps.push((await this.locks.acquire("flush")).key);
    }
  }
  class Database {
    async onApplicationShutdown(): Promise<void> {
      steps.push((await backend.inspect!("flush")).holders.length);
    }
  }
  const app = await start({ imports: [{ module: Database }], providers: [Cache] }, { backend, grace: 0 });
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

test.for([
  { inject: [], backend: onSharedClient, isOpen: true },
  { inject: ["client"], backend: memoryProvider, isOpen: true },
  { inject: ["client"], backend: onSharedClient, isOpen: false },
])("an early hook closes the locks only if it has a client that they need: %j", async ({ inject, backend, isOpen }) => {
  const seen: boolean[] = [];
  const onModuleDestroy = async (): Promise<void> => {
    seen.push(
      await app
        .get(Locks)
        .withLock("request", () => true)
        .catch(() => false),
    );
  };
  const providers = [
    { provide: "client", useValue: {} },
    { provide: "neighbour", inject, useFactory: () => ({ onModuleDestroy }) },
  ];
  const dlock = DlockModule.forRootAsync({
    imports: [{ module: class Shared {}, providers, exports: ["client"] }],
    inject: ["client"],
    useFactory: () => ({ backend: backend() }),
  });
  const app = await (await Test.createTestingModule({ imports: [dlock] }).compile()).init();
  await app.close();
  expect(seen).toEqual([isOpen]);
});

test.for([
  { grace: 20_000, work: () => new Promise((resolve) => setTimeout(resolve, 50)), before: ["committed"] },
  { grace: 20, work: () => new Promise(() => {}), before: [] },
])("with a URL, a database stays open for a @WithLock method for up to $grace ms", async ({ grace, work, before }) => {
  const steps: string[] = [];
  class Consumer {
    @WithLock("order")
    async handle(): Promise<void> {
      await work();
      steps.push("committed");
    }
  }
  class Database {
    async onApplicationShutdown(): Promise<void> {
      // The locks are still open, for a hook that reaches them without injection.
      await app.get(Locks).withLock("flush", () => steps.push("disconnected"));
    }
  }
  const app = await Test.createTestingModule({
    imports: [DlockModule.forRoot({ backend: "memory:", grace }), { module: Database, global: true }],
    providers: [Consumer],
  }).compile();
  await app.init();
  void app.get(Consumer).handle();
  await app.close();
  expect(steps).toEqual([...before, "disconnected"]);
});
