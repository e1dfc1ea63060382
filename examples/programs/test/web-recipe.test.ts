import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { createLocks } from "@dlock/core";
import { freePort, isSelected, startRedis } from "@dlock/testbed";
import express, { type ErrorRequestHandler } from "express";
import { expect, onTestFinished, test } from "vitest";
import { importCode } from "./import-block.js";

const page = readFileSync(new URL("../../../docs/recipes/web-servers.md", import.meta.url), "utf8");
const [, recipe = ""] = /^```ts\n(.*?)^```/ms.exec(page) ?? [];

/** Serves the recipe as it is printed. `errors` has what reached Express. */
async function serve(url: string) {
  const locks = await createLocks(url, { backendTimeout: 1_000, on: { warning() {} } });
  onTestFinished(() => locks.close());
  const app = express();
  await importCode(recipe, { app, locks, sell: async () => "sold" });
  const errors: unknown[] = [];
  const record: ErrorRequestHandler = (error, _request, response, _next) => {
    errors.push(error);
    response.sendStatus(500);
  };
  const server = app.use(record).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}/buy/42`;
  return { locks, errors, buy: async () => (await fetch(address, { method: "POST" })).status };
}

test.runIf(isSelected("redis"))("a wrong password reaches Express", async () => {
  const redis = await startRedis();
  onTestFinished(() => redis.stop());
  const { errors, buy } = await serve(redis.url.replace("//", "//app:wrong@"));
  expect(await buy()).toBe(500);
  expect(errors).toMatchObject([{ code: "LOCK_CONFIG" }]);
});

test("a request during a shutdown gives 503", async () => {
  const { locks, errors, buy } = await serve("memory:");
  await locks.close();
  expect([await buy(), errors]).toEqual([503, []]);
});

test("a free lock gives 200, a busy one 409, and a backend that is down 503", async () => {
  const [up, down] = [await serve("memory:"), await serve(`redis://127.0.0.1:${await freePort()}`)];
  expect(await up.buy()).toBe(200);
  await up.locks.acquire("stock:42");
  expect(await Promise.all([up.buy(), down.buy()])).toEqual([409, 503]);
  expect([...up.errors, ...down.errors]).toEqual([]);
});
