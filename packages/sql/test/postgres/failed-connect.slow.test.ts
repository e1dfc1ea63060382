import { setImmediate } from "node:timers/promises";
import { createLocks, LockBackendError } from "@dlock/core";
import { until } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { Connector } from "../../src/client/connector.js";
import { sqlProvider } from "../../src/index.js";
import { freshDatabase } from "../helpers/fresh-database.js";
import { newKey, openServers } from "../helpers/server.js";

describe.each(await openServers("postgres"))("with for-update on $name", (server) => {
  test("a queued call gets the error if connecting fails permanently, and does not reconnect in a loop", async () => {
    const { name, url } = await freshDatabase(server);
    const notices: string[] = [];
    const provider = sqlProvider(
      { url },
      { strategy: "for-update", connections: 2, emit: ({ code }) => void notices.push(code) },
    );
    onTestFinished(() => provider.close());
    await using locks = await createLocks(provider, { ttl: 120_000 });
    await Promise.all([locks.acquire(newKey()), locks.acquire(newKey())]);
    const queued = locks.tryAcquire(newKey()).catch((error: unknown) => error);
    await until(() => notices.includes("CONNECTIONS_TAKEN"));

    const open = vi.spyOn(Connector.prototype, "open").mockImplementation(async () => {
      await setImmediate();
      throw new LockBackendError("the reply is garbled");
    });
    onTestFinished(() => open.mockRestore());
    const holding = `FROM pg_stat_activity WHERE datname = '${name}' AND state = 'idle in transaction'`;
    await server.database.query(`SELECT pg_terminate_backend(pid) FROM (SELECT pid ${holding} LIMIT 1) AS one`);
    expect(await queued).toMatchObject({ retryable: false, message: expect.stringContaining("garbled") });
    expect(open.mock.calls.length).toBeLessThan(10);
  });
});
