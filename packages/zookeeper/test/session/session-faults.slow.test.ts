import { execFile } from "node:child_process";
import { type AddressInfo, connect, createServer } from "node:net";
import { promisify } from "node:util";
import { Stopwatch } from "@dlock/conformance";
import { isSelected, Proxy, startZooKeeper, type StartedZooKeeper } from "@dlock/testbed";
import { assertFasterThan, sleep, staysPending, took, until } from "@dlock/testbed/kit";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { Session } from "../../src/client/session.js";
import { bytes, name, opener } from "./open-session.js";

const open = opener((close) => onTestFinished(close));
const unsent = { name: "ZooKeeperError", reason: "CONNECTION_LOSS", noEffect: true };
const unknown = { name: "ZooKeeperError", reason: "CONNECTION_LOSS", noEffect: false };
const timeout = 1_000;

describe.runIf(isSelected("zookeeper"))("a session under faults", () => {
  let zookeeper: StartedZooKeeper;
  beforeAll(async () => void (zookeeper = await startZooKeeper()));
  afterAll(() => zookeeper?.stop());

  const linked = async (): Promise<Proxy> => {
    const link = await Proxy.start(zookeeper.port);
    onTestFinished(() => link.close());
    return link;
  };

  test("opening fails immediately with the socket's error if there is no server", async () => {
    const opening = open([1, 2], {}, 20_000);
    assertFasterThan(await took(Promise.allSettled([opening])), 500);
    await expect(opening).rejects.toMatchObject({ ...unsent, cause: { code: "ECONNREFUSED" } });
  });

  test("opening fails by the deadline if a server accepts the connection but never replies", async () => {
    const link = await linked();
    link.freeze();
    const opening = open(link.port, {}, 300);
    assertFasterThan(await took(Promise.allSettled([opening])), 450);
    await expect(opening).rejects.toMatchObject(unsent);
    link.heal();
    await sleep(100);
    const { num_alive_connections: left } = await zookeeper.counters();
    // This counts the observer's own session.
    expect(left).toBeLessThanOrEqual(2);
  });

  test("a session tries the next server if one accepts the connection but never replies", async () => {
    const link = await linked();
    link.freeze();
    for (let n = 0; n < 3; n++) {
      // This holds for any session timeout.
      const session = await open([link.port, zookeeper.port], { timeoutMs: 30_000 }, 5_000);
      expect(session.isConnected).toBe(true);
    }
  });

  test("a session leaves an unresponsive server long before its callers time out, whatever its own timeout", async () => {
    const [link, other] = [await linked(), await linked()];
    other.cut();
    const session = await open([link.port, other.port], { timeoutMs: 30_000 });
    const { id } = session;
    other.heal();
    link.freeze();
    const again = async () => {
      await expect(session.checkNode("/")).rejects.toMatchObject(unknown);
      await session.ready(performance.now() + 3_000);
      await session.checkNode("/");
    };
    assertFasterThan(await took(again()), 7_000);
    expect(session.id).toBe(id);
  });

  test("a request during a disconnect is rejected immediately and never sent", async () => {
    const link = await linked();
    const session = await open(link.port, { timeoutMs: 10_000 });
    const path = name();
    await session.create(path, bytes(""), { kind: "persistent" });
    link.cut();
    await until(() => !session.isConnected);
    const asked = [
      session.create(`${path}/n-`, bytes(""), { kind: "ephemeral-sequential" }),
      session.checkNode(path),
      session.exists(path),
    ];
    expect(await staysPending(Promise.allSettled(asked), 0)).toBe(false);
    for (const each of asked) await expect(each).rejects.toMatchObject(unsent);
    link.heal();
    await session.ready(performance.now() + 2_000);
    expect((await session.getChildren(path)).children).toEqual([]);
  });

  test("pending calls reject with an unknown outcome when the connection breaks", async () => {
    const link = await linked();
    const session = await open(link.port, { timeoutMs: 10_000 });
    link.freeze("replies");
    const path = name();
    const asked = [session.create(path, bytes(""), { kind: "persistent" }), session.checkNode("/")];
    await until(async () => (await zookeeper.tree.paths()).includes(path));
    link.cut();
    for (const each of asked) await expect(each).rejects.toMatchObject(unknown);
    link.heal();
    await session.ready(performance.now() + 2_000);
    expect(await session.exists(path)).toBeDefined();
  });

  test("a session leaves a paused server before it could expire", async () => {
    const link = await linked();
    const session = await open(link.port, { timeoutMs: timeout });
    const since = performance.now();
    link.freeze();
    await expect(session.exists("/")).rejects.toMatchObject(unknown);
    expect(performance.now() - since).toBeGreaterThan(timeout / 3);
    assertFasterThan(performance.now() - since, timeout);
    expect(session.isConnected).toBe(false);
    expect(session.lost.aborted).toBe(false);
  });

  test("a session fails over when its server pauses, and stays guaranteed", async () => {
    const [one, two] = [await linked(), await linked()];
    for (let n = 0; n < 2; n++) {
      const session = await open([one.port, two.port], { timeoutMs: 1_500 });
      const path = name();
      await session.create(path, bytes(""), { kind: "ephemeral" });
      session.keepChecking(path, () => {});
      // By then, the guarantee from the connect has run out.
      await sleep(1_600);
      const [mine] = [one, two].filter((link) => link.connections > 0);
      mine?.freeze();
      let least = Number.POSITIVE_INFINITY;
      for (const end = performance.now() + 1_500; performance.now() < end; await sleep(10)) {
        least = Math.min(least, session.certainUntil() - performance.now());
      }
      expect(least).toBeGreaterThan(0);
      expect(await session.exists(path)).toMatchObject({ ephemeralOwner: session.id });
      mine?.heal();
      await session.close();
    }
  });

  test("a session survives a truncated reply", async () => {
    const link = await linked();
    const session = await open(link.port, { timeoutMs: 10_000 });
    const path = name();
    await session.create(path, bytes("some data"), { kind: "ephemeral" });
    for (let n = 0; n < 3; n++) {
      link.truncate();
      await expect(session.getData(path)).rejects.toMatchObject(unknown);
      await session.ready(performance.now() + 2_000);
      const { data } = await session.getData(path);
      expect(Buffer.from(data).toString()).toBe("some data");
    }
    expect(session.lost.aborted).toBe(false);
  });

  test("watches fire for changes that happened during a disconnect", async () => {
    const link = await linked();
    const session = await open(link.port, { timeoutMs: 10_000 });
    const path = name();
    await session.create(path, bytes(""), { kind: "persistent" });
    const watch = vi.fn();
    await session.getData(path, watch);
    link.cut();
    await until(() => !session.isConnected);
    await zookeeper.tree.remove(path);
    expect(watch).not.toHaveBeenCalled();
    link.heal();
    await until(() => watch.mock.calls.length > 0);
    await session.ready(performance.now() + 1_000);
    await sleep(50);
    expect(watch).toHaveBeenCalledOnce();
  });

  test("a session needs no request for its watches after a reconnect, however many there are", async () => {
    const link = await linked();
    const session = await open(link.port, { timeoutMs: 10_000 });
    const path = name() + "x".repeat(200);
    await session.create(path, bytes(""), { kind: "persistent" });
    const fired = vi.fn();
    // Restoring 6,000 watches would exceed the server's request size limit.
    const paths = Array.from({ length: 6_000 }, (_, n) => `${path}/${"y".repeat(100)}${n}`);
    await Promise.all(paths.map((each) => session.create(each, bytes(""), { kind: "ephemeral" })));
    await Promise.all(paths.map((each) => session.getData(each, fired)));
    link.cut();
    link.heal();
    await until(() => fired.mock.calls.length === paths.length);
    await session.exists("/");
    expect(session.lost.aborted).toBe(false);
  });

  test("an expired session is lost permanently, and its waiters are rejected", async () => {
    const link = await linked();
    const session = await open(link.port, { timeoutMs: 400 });
    const path = name();
    await session.create(path, bytes(""), { kind: "persistent" });
    const [watch, listener, gone] = [vi.fn(), vi.fn(), vi.fn()];
    await session.getData(path, watch);
    session.onConnection(listener);
    session.keepChecking(path, gone);
    link.freeze();
    const asked = [session.exists("/"), session.create(name(), bytes(""), { kind: "ephemeral" })];
    const settled = Promise.allSettled(asked);
    await sleep(700);
    expect(session.certainUntil()).toBeLessThan(performance.now());
    expect(session.lost.aborted).toBe(false);
    const waiting = expect(session.ready(performance.now() + 5_000)).rejects.toMatchObject({ reason: "SESSION_LOST" });
    link.heal();
    await until(() => session.lost.aborted, 2_000);
    expect(session.lost.reason).toMatchObject({ name: "ZooKeeperError", reason: "SESSION_LOST" });
    expect((await settled).map(({ status }) => status)).toEqual(["rejected", "rejected"]);
    await waiting;
    await expect(session.exists("/")).rejects.toMatchObject({ reason: "SESSION_LOST", noEffect: true });
    expect(watch).toHaveBeenCalledOnce();
    expect(gone).not.toHaveBeenCalled();
    expect(listener.mock.calls.at(-1)).toEqual([false]);
    await session.close();
  });

  test("a session that reaches no server for two timeouts is lost", async () => {
    const link = await linked();
    const session = await open(link.port, { timeoutMs: 300 });
    link.cut();
    await sleep(400);
    expect(session.lost.aborted).toBe(false);
    await until(() => session.lost.aborted, 600);
    expect(session.lost.reason).toMatchObject({ reason: "SESSION_LOST" });
  });

  test("a session survives a restart of the server that takes longer than its timeout, with its nodes", async () => {
    const link = await linked();
    const session = await open(link.port, { timeoutMs: 6_000 });
    const path = name();
    await session.create(path, bytes(""), { kind: "ephemeral" });
    link.cut();
    const away = sleep(6_050);
    await sleep(3_000);
    // The restart takes seconds on a busy machine, and the downtime leaves room for that.
    await zookeeper.server.restart({ keepData: true });
    await away;
    expect(session.certainUntil()).toBeLessThan(performance.now());
    link.heal();
    await session.ready(performance.now() + 6_000);
    expect(await session.exists(path)).toMatchObject({ ephemeralOwner: session.id });
  });

  test("a session keeps its connection after a process stall that is shorter than its timeout", async () => {
    const session = await open(zookeeper.port, { timeoutMs: 6_000 });
    // This exceeds the maximum reply timeout of two thirds of the session timeout. The rest is a margin for a busy
    // machine.
    const blockEventLoop = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 4_200);
    const listener = vi.fn();
    session.onConnection(listener);
    await session.exists("/");
    // Stall once with a request in flight whose reply arrives during the stall, and once without.
    const asked = session.exists("/");
    blockEventLoop();
    await asked;
    await sleep(200);
    blockEventLoop();
    await sleep(200);
    await session.exists("/");
    expect(listener).not.toHaveBeenCalled();
  });

  describe("closes cleanly", () => {
    const states: { readonly [state: string]: (link: Proxy) => Promise<Session> } = {
      connected: (link) => open(link.port),
      "whose server stands still": async (link) => {
        const session = await open(link.port);
        link.freeze();
        return session;
      },
      "just disconnected": async (link) => {
        const session = await open(link.port);
        link.cut();
        return session;
      },
      disconnected: async (link) => {
        const session = await open(link.port);
        link.cut();
        await until(() => !session.isConnected);
        return session;
      },
      "whose new connection is not greeted": async (link) => {
        const session = await open(link.port);
        link.cut();
        await until(() => !session.isConnected);
        link.freeze();
        link.heal();
        link.freeze();
        await until(() => link.connections > 0);
        return session;
      },
      "with calls under way": async (link) => {
        const session = await open(link.port);
        for (let n = 0; n < 100; n++) session.exists("/").catch(() => {});
        return session;
      },
      expired: async (link) => {
        const session = await open(link.port, { timeoutMs: 200 });
        link.freeze();
        await sleep(400);
        link.heal();
        await until(() => session.lost.aborted);
        return session;
      },
    };
    for (const [state, reach] of Object.entries(states)) {
      test(state, async () => {
        const link = await linked();
        const session = await reach(link);
        // Only a server that could reply gets a second to do so.
        const limit = state === "whose server stands still" ? 2_000 : 1_000;
        assertFasterThan(await took(Promise.all([session.close(), session.close()])), limit);
        expect(session.lost.aborted).toBe(true);
        link.heal();
        await sleep(100);
        expect(link.connections).toBe(0);
        await expect(session.exists("/")).rejects.toBeDefined();
      });
    }

    test("a session closes cleanly at any moment while it is being opened", async () => {
      for (let n = 0; n < 30; n++) {
        const link = await linked();
        if (n % 2 === 1) link.delay(2);
        await Session.open(
          { servers: [{ host: "127.0.0.1", port: link.port }], timeoutMs: timeout },
          performance.now() + n / 2,
        ).then(
          (session) => session.close(),
          () => {},
        );
        await sleep(10);
        await until(() => link.connections === 0);
      }
    });
  });

  describe("with a fake server", () => {
    /**
     * Grants the session ids in turn, repeating the last, and replies to every request with `code`. Disconnects after
     * `after` ms.
     */
    async function greeter(
      ids: readonly number[],
      after: number,
      code?: number,
    ): Promise<{ port: number; greeted: () => number }> {
      let greeted = 0;
      const server = createServer((socket) => {
        socket.on("error", () => {});
        socket.once("data", () => {
          const greeting = Buffer.alloc(4 + 37);
          greeting.writeInt32BE(37, 0);
          greeting.writeInt32BE(timeout, 8);
          greeting.writeInt32BE(ids[Math.min(greeted, ids.length - 1)] ?? 0, 16);
          greeting.writeInt32BE(16, 20);
          greeted += 1;
          socket.write(greeting);
          socket.on("data", (requests: Buffer) => {
            // The login completes only when the first request gets a reply.
            if (code === undefined && greeted > 1) return;
            // The session also sends heartbeats, so several requests may arrive together.
            for (let start = 0; start < requests.length; start += 4 + requests.readInt32BE(start)) {
              const answer = Buffer.alloc(4 + 16);
              answer.writeInt32BE(16, 0);
              answer.writeInt32BE(requests.readInt32BE(start + 4), 4);
              answer.writeInt32BE(code ?? -101, 16);
              socket.write(answer);
            }
          });
          setTimeout(() => socket.destroy(), Math.max(after, greeted > 1 ? 0 : 50));
        });
      });
      await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
      onTestFinished(() => void server.close());
      return { port: (server.address() as AddressInfo).port, greeted: () => greeted };
    }

    test("a server that disconnects after every connect response does not cause a busy loop", async () => {
      const peer = await greeter([7], 0);
      await open(peer.port);
      await sleep(1_000);
      expect(peer.greeted()).toBeGreaterThan(5);
      expect(peer.greeted()).toBeLessThan(100);
    });

    test("a session survives an unknown error code", async () => {
      const peer = await greeter([7], 5_000, -129);
      const session = await open(peer.port);
      const refused = {
        name: "ZooKeeperError",
        reason: "OTHER",
        noEffect: true,
        message: expect.stringContaining("-129"),
      };
      await expect(session.exists("/a")).rejects.toMatchObject(refused);
      await expect(session.create("/a", bytes(""), { kind: "persistent" })).rejects.toMatchObject(refused);
      expect(session.isConnected).toBe(true);
      expect(peer.greeted()).toBe(1);
    });

    test("a session rejects a connect response with a different session id", async () => {
      const peer = await greeter([7, 8], 100);
      const session = await open(peer.port);
      expect(session.id).toBe(7n);
      const listener = vi.fn();
      session.onConnection(listener);
      await until(() => session.lost.aborted, 3 * timeout);
      expect(listener).not.toHaveBeenCalledWith(true);
      expect(session.id).toBe(7n);
    });
  });

  test("a session sends its credentials once, even after attempts without a connect response", async () => {
    let output = "";
    let isHealthy = false;
    const server = createServer((client) => {
      const on = connect(zookeeper.port, "127.0.0.1");
      client.on("error", () => {}).on("close", () => on.destroy());
      on.on("error", () => {}).on("close", () => client.destroySoon());
      if (!isHealthy) return void client.once("data", () => client.destroy());
      output = "";
      client.on("data", (chunk: Buffer) => (output += chunk.toString("latin1"))).pipe(on);
      on.pipe(client);
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    onTestFinished(() => void server.close());
    const { port } = server.address() as AddressInfo;
    const link = await Proxy.start(port);
    onTestFinished(() => link.close());
    isHealthy = true;
    const session = await open(link.port, { auth: [{ scheme: "digest", auth: "me:secret" }], timeoutMs: 5_000 });
    isHealthy = false;
    link.cut();
    link.heal();
    await sleep(500);
    isHealthy = true;
    await session.ready(performance.now() + 2_000);
    await session.exists("/");
    expect(output.split("me:secret").length - 1).toBe(1);
  });

  test("a process exits on its own when its sessions are closed or were never opened", async () => {
    const program = `
      import { createLocks } from ${JSON.stringify(import.meta.resolve("@dlock/core"))};
      const use = async (port) => {
        const locks = await createLocks("zookeeper://127.0.0.1:" + port + "/locks", { backendTimeout: 1_000 });
        await locks.tryWithLock("k", () => {}).catch(() => {});
        // A watch and a heartbeat are active.
        await locks.acquire("k").catch(() => {});
        await locks.close();
      };
      // Neither a session's connections nor its timers keep the process alive.
      await use(${zookeeper.port});
      await use(1);
      console.log("done", performance.now());`;
    const child = promisify(execFile)(process.execPath, ["--input-type=module", "-e", program], { timeout: 10_000 });
    const watch = new Stopwatch();
    expect((await child).stdout).toContain("done");
    assertFasterThan(await watch.elapsed(), 5_000);
  });
});
