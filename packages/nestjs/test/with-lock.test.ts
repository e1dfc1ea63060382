import { EventEmitter } from "node:events";
import { setImmediate as turn } from "node:timers/promises";
import type { Lock, Task } from "@dlock/core";
import { currentLock, DlockModule, Locks, WithLock } from "@dlock/nestjs";
import { Controller, Injectable, Post, Scope } from "@nestjs/common";
import { Test } from "@nestjs/testing";
import { BehaviorSubject, map, type Observable, of } from "rxjs";
import { expect, test, vi } from "vitest";
import { start } from "./support.js";

@Injectable()
class Shop {
  stock = 10;

  @WithLock((item: string) => `stock:${item}`, { waitTimeout: 60_000 })
  async sell(_item: string, count: number): Promise<string> {
    const left = this.stock;
    await turn();
    this.stock = left - count;
    return currentLock().key;
  }

  @WithLock("close", { waitTimeout: 0 })
  async fail(): Promise<void> {
    throw new RangeError("boom");
  }
}

test("calls with the same key run sequentially, and each sees its lock", async () => {
  const shop = (await start({ providers: [Shop] })).get(Shop);
  expect(await Promise.all([1, 2, 3].map((count) => shop.sell("tea", count)))).toEqual(Array(3).fill("stock:tea"));
  expect(shop.stock).toBe(4);
  expect(currentLock).toThrow("inside a method that is decorated with @WithLock");
});

test("a method rejects with its result if the release finds the lock gone", async () => {
  @Injectable()
  class Till {
    @WithLock("till")
    async pay(locks: Locks): Promise<string> {
      await locks.forceRelease("till", { any: true, grace: 0 });
      return "paid";
    }
  }
  const app = await start({ providers: [Till] });
  await expect(app.get(Till).pay(app.get(Locks))).rejects.toMatchObject({ code: "LOCK_LOST", result: "paid" });
});

test("in nested calls, currentLock returns the lock of the innermost method", async () => {
  @Injectable()
  class Till extends Shop {
    @WithLock("till")
    async checkOut(): Promise<readonly string[]> {
      return [currentLock().key, await this.sell("tea", 1), currentLock().key];
    }
  }
  const till = (await start({ providers: [Till] })).get(Till);
  expect(await till.checkOut()).toEqual(["till", "stock:tea", "till"]);
});

test("a method rejects with its own error, or with the lock's error", async () => {
  const app = await start({ providers: [Shop] });
  await expect(app.get(Shop).fail()).rejects.toThrow(RangeError);
  await using _ = await app.get(Locks).acquire("close");
  await expect(app.get(Shop).fail()).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
});

test("subclasses and request-scoped providers use the locks of their own application", async () => {
  @Injectable({ scope: Scope.REQUEST })
  class Branch extends Shop {}
  const open = (prefix: string) => start({ providers: [Branch] }, { backend: "memory:", prefix });
  const [north, south] = [await open("north:"), await open("south:")];
  expect(await (await north.resolve(Branch)).sell("tea", 1)).toBe("north:stock:tea");
  expect(await (await south.resolve(Branch)).sell("tea", 1)).toBe("south:stock:tea");
});

test("a route keeps its path and its name", () => {
  @Controller()
  class Routes {
    @WithLock("key")
    @Post("buy")
    async buy(): Promise<void> {}
  }
  const method = Reflect.get(Routes.prototype, "buy");
  expect([method.name, Reflect.getMetadata("path", method)]).toEqual(["buy", "buy"]);
});

test("a method never runs without its lock", async () => {
  await expect(Test.createTestingModule({ providers: [Shop] }).compile()).rejects.toThrow("DlockModule");
  await expect(new Shop().sell("tea", 1)).rejects.toMatchObject({ code: "LOCK_CONFIG", value: "Shop.sell" });
});

test("an invalid key or a static method is rejected when the class is defined", () => {
  expect(() => WithLock("")).toThrow("key");
  expect(() => {
    class Static {
      @WithLock("key")
      static async run(): Promise<void> {}
    }
    return Static;
  }).toThrow("an instance method");
});

test.for(["a provider", "useMocker", "overrideProvider"] as const)("a test can mock Locks with %s", async (way) => {
  const locks = { withLock: vi.fn((key: string, _: unknown, task: Task<unknown>) => task({ key } as Lock)) };
  const builders = {
    "a provider": Test.createTestingModule({ providers: [Shop, { provide: Locks, useValue: locks }] }),
    useMocker: Test.createTestingModule({ providers: [Shop] }).useMocker((token) => (token === Locks ? locks : {})),
    overrideProvider: Test.createTestingModule({ imports: [DlockModule.forRoot()], providers: [Shop] })
      .overrideProvider(Locks)
      .useValue(locks),
  };
  const app = await builders[way].compile();
  expect(await app.get(Shop).sell("tea", 1)).toBe("stock:tea");
  expect(locks.withLock).toHaveBeenCalledWith("stock:tea", { waitTimeout: 60_000 }, expect.any(Function));
  await app.close();
});

test("a detached listener runs after the method that emitted its event", async () => {
  const events = new EventEmitter();
  const steps: string[] = [];
  @Injectable()
  class Orders {
    @WithLock("order")
    async pay(): Promise<void> {
      events.emit("paid");
      await turn();
      steps.push("paid");
    }

    @WithLock("order", { detached: true })
    async ship(): Promise<void> {
      steps.push("shipped");
    }
  }
  const orders = (await start({ providers: [Orders] })).get(Orders);
  const shipped = new Promise((resolve) => events.on("paid", () => resolve(orders.ship())));
  await Promise.all([orders.pay(), shipped]);
  expect(steps).toEqual(["paid", "shipped"]);
});

test("a method that returns an Observable rejects, and one that returns a Subject does not", async () => {
  @Injectable()
  class Prices {
    @WithLock("prices")
    async load(prices: Observable<number>): Promise<Observable<number>> {
      return prices;
    }
  }
  const app = await start({ providers: [Prices] });
  const subject = new BehaviorSubject(1);
  for (const lazy of [of(1), subject.pipe(map((price) => 2 * price))]) {
    await expect(app.get(Prices).load(lazy)).rejects.toMatchObject({
      code: "LOCK_CONFIG",
      message: expect.stringContaining("firstValueFrom"),
    });
  }
  expect(await app.get(Prices).load(subject)).toBe(subject);
});

test("after a loss, a reentrant method rejects until its caller has released the lock", async () => {
  @Injectable()
  class Account {
    @WithLock("account", { reentrant: true })
    async save(): Promise<string> {
      return "saved";
    }

    @WithLock("account")
    async deposit(locks: Locks): Promise<unknown[]> {
      await locks.forceRelease("account", { any: true, grace: 0 });
      const before = await this.save().catch((error) => error.code);
      await currentLock().release();
      return [before, await this.save()];
    }
  }
  const app = await start({ providers: [Account] });
  const expected = { code: "LOCK_LOST", result: ["LOCK_LOST", "saved"] };
  await expect(app.get(Account).deposit(app.get(Locks))).rejects.toMatchObject(expected);
});
