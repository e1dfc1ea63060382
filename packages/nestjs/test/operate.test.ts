import type { AddressInfo } from "node:net";
import { LockBackendError, LockDeadlockError, LockLostError } from "@dlock/core";
import { DlockModule, LockErrorFilter, Locks, WithLock } from "@dlock/nestjs";
import { Controller, Get, Injectable, NotFoundException } from "@nestjs/common";
import { APP_FILTER } from "@nestjs/core";
import { Test } from "@nestjs/testing";
import { expect, onTestFinished, test } from "vitest";
import { gate, start } from "./support.js";

test("LockErrorFilter responds with 409 for a busy lock or a deadlock, and 503 for a failing backend", async () => {
  @Controller()
  class Shop {
    @Get("busy")
    @WithLock("stock", { waitTimeout: 0 })
    async busy() {}

    @Get("deadlock")
    deadlock() {
      throw new LockDeadlockError(["stock", "cart"]);
    }

    @Get("down")
    down() {
      throw new LockBackendError("redis at db.internal is down");
    }

    @Get("lost")
    lost() {
      throw new LockLostError("stock", "was lost");
    }
  }
  const module = await Test.createTestingModule({
    imports: [DlockModule.forRoot({ backend: "memory:", grace: 0 })],
    controllers: [Shop],
    providers: [{ provide: APP_FILTER, useClass: LockErrorFilter }],
  }).compile();
  const app = module.createNestApplication({ logger: false });
  await app.listen(0, "127.0.0.1");
  onTestFinished(() => app.close());
  await app.get(Locks).acquire("stock");
  const get = (path: string) =>
    fetch(`http://127.0.0.1:${(app.getHttpServer().address() as AddressInfo).port}/${path}`);
  expect(await (await get("busy")).json()).toEqual({ statusCode: 409, message: "Conflict" });
  expect(await (await get("deadlock")).json()).toEqual({ statusCode: 409, message: "Conflict" });
  expect(await (await get("down")).json()).toEqual({ statusCode: 503, message: "Service Unavailable" });
  expect((await get("lost")).status).toBe(500);
});

test("locked work that fails during the shutdown causes a warning that names afterClose", async () => {
  const poolEnded = gate();
  const useEndedPool = async (error: Error) => {
    await poolEnded.opened;
    throw error;
  };
  @Injectable()
  class Payouts {
    @WithLock("decorated")
    pay() {
      return useEndedPool(new Error("Cannot use a pool after calling end"));
    }
  }
  const pool = { provide: "pool", useValue: { onApplicationShutdown: poolEnded.open } };
  const app = await start({ providers: [Payouts, pool] });
  const locks = app.get(Locks);
  const warned: string[] = [];
  locks.on("warning", ({ code, key, message }) => warned.push(`${code} ${key} ${/afterClose/.exec(message)?.[0]}`));
  await locks.withLock("before", () => Promise.reject(new Error("unrelated"))).catch(() => {});
  const calls = Promise.allSettled([
    app.get(Payouts).pay(),
    locks.withLock("direct", () => useEndedPool(new Error("closed"))),
    locks.withLock("refusal", () => useEndedPool(new NotFoundException())),
  ]);
  await app.close();
  await calls;
  expect(warned.toSorted()).toEqual([
    "FAILED_IN_SHUTDOWN decorated afterClose",
    "FAILED_IN_SHUTDOWN direct afterClose",
  ]);
});
