import { setImmediate } from "node:timers/promises";
import { deadlineIn } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test } from "vitest";
import { ConnectionPool } from "../../src/client/connection-pool.js";
import { Connector } from "../../src/client/connector.js";
import { urlSource } from "../../src/client/server-source.js";
import { SessionPool } from "../../src/lock/connection-locks/session-pool.js";
import { openServers } from "../helpers/server.js";

describe.each(await openServers("postgres", "mariadb"))("the queue for a connection to $name", ({ database }) => {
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

  test("keeps the place of a claim that has to replace a session with another ttl", async () => {
    const pool = new SessionPool(openConnector(), 1, "for-update");
    onTestFinished(() => pool.close());
    const { signal } = new AbortController();
    const served: string[] = [];
    const openSession = async (ttl: number) => {
      const session = await pool.wait(() => pool.getDedicated(ttl), deadlineIn(20_000), signal, true);
      if (session === undefined) throw new Error("no session became available");
      await session.opened(deadlineIn(20_000));
      return session;
    };
    const useSession = async (name: string, ttl: number) => {
      const session = await openSession(ttl);
      served.push(name);
      pool.release(session);
    };
    const taken = await openSession(10_000);
    const queued = [useSession("first", 20_000), useSession("second", 10_000)];

    pool.release(taken);
    await Promise.all(queued);
    expect(served).toEqual(["first", "second"]);
  });
});
