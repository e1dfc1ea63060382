import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { compileFunction } from "node:vm";
import { Redis } from "ioredis";
import { expect, onTestFinished, test } from "vitest";
import { locksAt, start } from "../own-server.js";

type OrderLocks = new (redis: Redis) => {
  withOrder<Result>(id: number, task: () => Promise<Result>): Promise<Result>;
  close(): Promise<void>;
};

test("the manual's CommonJS class locks with the application's client, and closes only dlock's connections", async () => {
  const page = readFileSync(new URL("../../../../docs/own-clients.md", import.meta.url), "utf8");
  const [, code = ""] = /```js\r?\n(.*?)```/s.exec(page) ?? [];
  const module = {} as { exports: OrderLocks };
  compileFunction(code, ["require", "module"])(createRequire(import.meta.url), module);
  const server = await start();
  const client = new Redis(server.url);
  onTestFinished(() => client.disconnect());
  const connections = async (): Promise<number> =>
    String(await client.client("LIST"))
      .trim()
      .split("\n").length;
  const before = await connections();

  const orders = new module.exports(client);
  const rival = await locksAt(server.url);
  expect(await orders.withOrder(42, () => rival.tryWithLock("order:42", () => true))).toBeUndefined();
  expect(await rival.tryWithLock("order:42", () => true)).toEqual({ result: true });
  await rival.close();
  expect(await connections()).toBeGreaterThan(before);

  await orders.close();
  await expect.poll(connections, { timeout: 5_000 }).toBe(before);
});
