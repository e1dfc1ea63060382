import { createLocks } from "@dlock/core";
import { expect, test } from "vitest";
import { newKey, openServers, provide } from "../helpers/server.js";

const servers = await openServers("postgres", "mariadb", "mysql");

test.each(servers)("on $name, list shows a truncated key as such, with its holders", async ({ database }) => {
  await using locks = await createLocks(provide(database.url));
  const start = newKey();
  for (const mode of ["exclusive", "shared"] as const) {
    await using lock = await locks.acquire(`${start}${"é".repeat(400)}`, { mode });
    const found = [];
    for await (const status of locks.list(`${start}*`)) found.push(status);
    const key = expect.stringMatching(/é~+[\da-f]{64}$/);
    expect(found).toMatchObject([{ key, keyIsCut: true, holders: [{ mode, fencingToken: lock.fencingToken }] }]);
  }
});
