import { portion } from "@dlock/conformance";
import { createLocks, type Locks } from "@dlock/core";
import { acquireById, createTicket } from "@dlock/core/recipes";
import { describe, expect, onTestFinished, test } from "vitest";
import { newKey, newTable, openServers, provide } from "../helpers/server.js";

const calls: Record<string, (locks: Locks) => Promise<unknown>> = {
  ids: (locks) => acquireById(locks, newKey(), "id", { ttl: 300_000 }),
  tickets: async (locks) => createTicket(await locks.acquire(newKey()), { ttl: 300_000 }),
  readers: (locks) => locks.withLock(newKey(), { mode: "shared" }, () => {}),
};

const servers = await openServers("postgres", "mariadb");

describe.each(servers)("on a distant $name", (server) => {
  const { database } = server;
  // The queue is the same for all servers, so they split the calls between them.
  const isHere = portion(servers.indexOf(server), servers.length);
  test.each(Object.entries(calls).filter(([name]) => isHere(name)))(
    "a burst of %s does not time out in the queue for a connection",
    async (_, call) => {
      const link = await database.link();
      onTestFinished(() => link.close());
      await using locks = await createLocks(provide(link.url, { table: newTable() }), { on: { warning() {} } });
      await call(locks);
      link.delay(15);
      const burst = Promise.allSettled(Array.from({ length: 1_500 }, () => call(locks)));
      // A request that was sent too early has timed out by then, so the rest of the burst need not be slow.
      const timer = setTimeout(() => link.delay(0), 11_000);
      onTestFinished(() => clearTimeout(timer));
      expect((await burst).find(({ status }) => status === "rejected")).toBeUndefined();
    },
  );
});
