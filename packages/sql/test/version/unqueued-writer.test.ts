import { join } from "node:path";
import { createLocks } from "@dlock/core";
import { until } from "@dlock/testbed/kit";
import { expect, test } from "vitest";
import { newKey, openServers } from "../helpers/server.js";
import { directory } from "../helpers/store.js";

const servers = await openServers("postgres", "mariadb", "mysql");
const backends = [
  { name: "SQLite", url: () => `sqlite:${join(directory(), "locks.db")}` },
  ...servers.map(({ name, database }) => ({ name, url: () => `${database.url}?queue=false` })),
];

test.each(backends)("on $name, a writer that began behind a writer holds back later readers", async ({ url }) => {
  const [where, key] = [url(), newKey()];
  await using readers = await createLocks(where);
  await using writers = await createLocks(where);
  const holder = await readers.acquire(key);
  const contended = new Promise((resolve) => writers.on("contended", resolve));
  const writing = writers.withLock(key, () => "written");
  await contended;
  await holder.downgrade();
  const isRefused = async () => (await readers.tryWithLock(key, { mode: "shared" }, () => {})) === undefined;
  await until(isRefused);
  await holder.release();
  expect(await writing).toBe("written");
});
