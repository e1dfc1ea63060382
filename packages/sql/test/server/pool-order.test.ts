import { setImmediate } from "node:timers/promises";
import { deadlineIn } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { ConnectionPool } from "../../src/client/pool/connection-pool.js";
import { Connector } from "../../src/client/connector.js";
import { urlSource } from "../../src/client/server-source.js";
import type { LockSession } from "../../src/lock/connection-locks/lock-session.js";
import { SessionPool } from "../../src/lock/connection-locks/session-pool.js";
import { openServers } from "../helpers/server.js";

describe.each(await openServers("postgres", "mariadb"))(
  "the queue for a connection to $name",
  ({ database, postgres }) => {
    function openConnector() {
      const connector = new Connector(urlSource({ url: database.url }));
      onTestFinished(() => connector.close());
      return connector;
    }

    test("is served before a call that arrives right after a release", async () => {
      const pool = new ConnectionPool(openConnector(), 1);
      const served: string[] = [];
      const useConnection = async (name: string) => {
        const connection = await pool.acquire({ deadline: deadlineIn(20_000) });
        served.push(name);
        pool.release(connection);
      };
      const taken = await pool.acquire({ deadline: deadlineIn(20_000) });
      const queued = [useConnection("first"), useConnection("second")];

      pool.release(taken);
      await Promise.all([...queued, useConnection("newcomer")]);
      expect(served).toEqual(["first", "second", "newcomer"]);
    });

    test("keeps its order through bursts of new calls", async () => {
      const pool = new ConnectionPool(openConnector(), 1);
      const served: number[] = [];
      const calls: Promise<void>[] = [];
      const useConnection = async (position: number) => {
        const connection = await pool.acquire({ deadline: deadlineIn(20_000) });
        served.push(position);
        await setImmediate();
        pool.release(connection);
        if (position < 10) addCalls(position === 0 ? 10 : 1);
      };
      const addCalls = (count: number) => {
        for (let added = 0; added < count; added++) calls.push(useConnection(calls.length));
      };
      const taken = await pool.acquire({ deadline: deadlineIn(20_000) });
      addCalls(20);

      pool.release(taken);
      for (const call of calls) await call;
      expect(served).toEqual([...calls.keys()]);
    });

    test("leaves no connection idle while a call waits", async () => {
      const pool = new ConnectionPool(openConnector(), 2);
      // A call checks the pool again at its deadline, so that must come after the end of this test.
      const acquire = () => pool.acquire({ deadline: deadlineIn(3_600_000) });
      const taken = [await acquire(), await acquire()];
      const queued = acquire();

      for (const connection of taken) pool.release(connection);
      const served = new Set<unknown>();
      for (const call of [queued, acquire()]) void call.then((connection) => served.add(connection));
      await expect.poll(() => served.size, { timeout: 10_000 }).toBe(2);
    });

    function openSessions(size: number) {
      const pool = new SessionPool(openConnector(), size, "for-update");
      onTestFinished(() => pool.close());
      const { signal } = new AbortController();
      const take = async (ttl: number) => {
        const session = await pool.wait(
          (skipsNew) => pool.getDedicated(ttl, skipsNew),
          deadlineIn(20_000),
          signal,
          true,
        );
        if (session === undefined) throw new Error("no session became available");
        // Like a held lock, this starts the heartbeats.
        session.register("lock");
        return session;
      };
      const release = (session: LockSession) => {
        session.unregister("lock");
        pool.release(session);
      };
      return { pool, take, release };
    }

    test("gives a queued claim a session that is open, and keeps its place until there is one", async () => {
      const { take, release } = openSessions(2);
      const [held, destroyed] = [await take(60_000), await take(60_000)];
      await Promise.all([held, destroyed].map((session) => session.opened(deadlineIn(20_000))));
      const served: unknown[] = [];
      const queued = ["first", "second"].map(async (name) => {
        const session = await take(60_000);
        served.push([name, session.wasOpened]);
        release(session);
      });

      destroyed.destroy();
      await Promise.all(queued);
      expect(served).toEqual([
        ["first", true],
        ["second", true],
      ]);
    });

    test("lets queued claims fill a pool that has room, after a single wake-up", async () => {
      const { pool, take } = openSessions(4);
      const held = await take(60_000);
      await held.opened(deadlineIn(20_000));
      // The claims queue although there is room, as they do while the server refuses connections.
      const refusal = vi.spyOn(pool, "getDedicated").mockReturnValue(undefined);
      const served = new Set<LockSession>();
      for (let claims = 0; claims < 3; claims += 1) void take(60_000).then((session) => served.add(session));
      refusal.mockRestore();

      pool.release(held);
      await expect.poll(() => served.size, { timeout: 10_000 }).toBe(3);
    });

    test("reuses the connection for a claim with another ttl, and changes its idle timeout on the server", async () => {
      const { take, release } = openSessions(1);
      const query = postgres
        ? "SELECT DISTINCT pg_backend_pid() AS id, setting AS ms FROM pg_settings WHERE name LIKE 'idle%session_timeout'"
        : "SELECT CONNECTION_ID() AS id, @@SESSION.wait_timeout * 1000 AS ms";
      const seen = [];
      for (const ttl of [60_000, 120_000, 30_000]) {
        const session = await take(ttl);
        seen.push(...(await session.run(query, [], deadlineIn(20_000))).rows);
        release(session);
      }

      expect(seen.map(({ ms }) => Number(ms))).toEqual([60_000, 120_000, 30_000]);
      expect(new Set(seen.map(({ id }) => id)).size).toBe(1);
    });
  },
);
