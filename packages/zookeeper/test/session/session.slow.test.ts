import { type AddressInfo, connect, createServer } from "node:net";
import { isSelected, startZooKeeper, type StartedZooKeeper } from "@dlock/testbed";
import { paced, sleep, until } from "@dlock/testbed/kit";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { PendingCalls } from "../../src/client/connection/pending-calls.js";
import { exists } from "../../src/client/protocol/operation.js";
import { Session } from "../../src/client/session.js";
import { bytes, name, opener } from "./open-session.js";

const open = opener((close) => onTestFinished(close));
const secret = { scheme: "digest", auth: "me:secret" };
/** The ACL that gives access only to the node's creator. */
const own = [{ perms: 31, scheme: "auth", id: "" }];

describe.runIf(isSelected("zookeeper"))("a session", () => {
  let zookeeper: StartedZooKeeper;
  beforeAll(async () => void (zookeeper = await startZooKeeper()));
  afterAll(() => zookeeper?.stop());

  test("a session has the timeout that the server grants, not the requested one", async () => {
    const short = await open(zookeeper.port, { timeoutMs: 1 });
    expect(short.timeoutMs).toBe(200);
    const long = await open(zookeeper.port, { timeoutMs: 10_000_000 });
    expect(long.timeoutMs).toBe(60_000);
  });

  test("creates, reads, changes and deletes nodes", async () => {
    const session = await open(zookeeper.port);
    const path = name();
    const made = await session.create(path, bytes("one"), { kind: "persistent" });
    expect(made.path).toBe(path);
    const { data, stat } = await session.getData(path);
    expect(Buffer.from(data).toString()).toBe("one");
    expect(stat).toMatchObject({ czxid: made.czxid, version: 0, ephemeralOwner: 0n, dataLength: 3, numChildren: 0 });
    expect((await session.setData(path, bytes(""), 0)).version).toBe(1);
    const child = await session.create(`${path}/n-`, bytes("é"), { kind: "ephemeral-sequential" });
    expect(child.path).toBe(`${path}/n-0000000000`);
    expect(child.czxid).toBeGreaterThan(made.czxid);
    expect(await session.getChildren(path)).toMatchObject({ children: ["n-0000000000"], stat: { numChildren: 1 } });
    expect((await session.exists(child.path))?.ephemeralOwner).toBe(session.id);
    await session.sync(path);
    await session.delete(child.path, -1);
    expect(await session.exists(child.path)).toBeUndefined();
    await session.delete(path, 1);
    expect(await zookeeper.tree.paths()).not.toContain(path);
  });

  test("an error reply has the server's reason and is marked noEffect", async () => {
    const session = await open(zookeeper.port);
    const path = name();
    await session.create(path, bytes(""), { kind: "persistent" });
    await session.create(`${path}/e`, bytes(""), { kind: "ephemeral" });
    const refused = (reason: string) => expect.objectContaining({ name: "ZooKeeperError", reason, noEffect: true });
    await expect(session.create(path, bytes(""), { kind: "persistent" })).rejects.toEqual(refused("NODE_EXISTS"));
    await expect(session.create(`${path}/x/y`, bytes(""), { kind: "ephemeral" })).rejects.toEqual(refused("NO_NODE"));
    await expect(session.getData(`${path}/x`)).rejects.toEqual(refused("NO_NODE"));
    await expect(session.delete(path, -1)).rejects.toEqual(refused("NOT_EMPTY"));
    await expect(session.create(`${path}/e/f`, bytes(""), { kind: "persistent" })).rejects.toEqual(
      refused("NO_CHILDREN_FOR_EPHEMERALS"),
    );
    await expect(session.create("odd", bytes(""), { kind: "persistent" })).rejects.toEqual(refused("BAD_ARGUMENTS"));
    // An ACL with an unknown scheme provokes another error code.
    const odd = [{ perms: 31, scheme: "nobody", id: "x" }];
    await expect(session.create(`${path}/o`, bytes(""), { kind: "persistent", acl: odd })).rejects.toEqual(
      refused("INVALID_ACL"),
    );
    expect(session.isConnected).toBe(true);
  });

  test("a session replaces a node by an ephemeral one, or does neither", async () => {
    const session = await open(zookeeper.port, { auth: [secret] });
    const path = name();
    await session.create(path, bytes("one"), { kind: "persistent" });
    await session.create(`${path}-taken`, bytes(""), { kind: "persistent" });
    const refused = (reason: string) => expect.objectContaining({ name: "ZooKeeperError", reason, noEffect: true });
    await expect(session.replace(path, `${path}-taken`, bytes(""), own)).rejects.toEqual(refused("NODE_EXISTS"));
    await expect(session.replace(`${path}-0`, `${path}-1`, bytes(""), own)).rejects.toEqual(refused("NO_NODE"));
    await expect(session.replace(path, `${path}-1/a`, bytes(""), own)).rejects.toEqual(refused("NO_NODE"));
    expect(Buffer.from((await session.getData(path)).data).toString()).toBe("one");
    expect(await session.exists(`${path}-1`)).toBeUndefined();
    await session.replace(path, `${path}-1`, bytes("two"), own);
    expect(await session.exists(path)).toBeUndefined();
    const { data, stat } = await session.getData(`${path}-1`);
    expect([Buffer.from(data).toString(), stat.ephemeralOwner]).toEqual(["two", session.id]);
    const stranger = await open(zookeeper.port);
    await expect(stranger.getData(`${path}-1`)).rejects.toEqual(refused("NO_AUTH"));
  });

  test("a session compares version 0 like any other", async () => {
    const session = await open(zookeeper.port);
    const path = name();
    await session.create(path, bytes(""), { kind: "persistent" });
    await session.setData(path, bytes("1"), 0);
    await expect(session.setData(path, bytes("2"), 0)).rejects.toMatchObject({ reason: "BAD_VERSION" });
    await expect(session.delete(path, 0)).rejects.toMatchObject({ reason: "BAD_VERSION" });
    await session.setData(path, bytes("3"), -1);
  });

  test("an oversized request is rejected locally, so the connection survives", async () => {
    const session = await open(zookeeper.port);
    const long = session.create(name(), Buffer.alloc(1_100_000), { kind: "persistent" });
    await expect(long).rejects.toMatchObject({ reason: "BAD_ARGUMENTS", noEffect: true });
    await session.exists("/");
    expect(session.isConnected).toBe(true);
  });

  test("containers are removed when they are empty, even after the server has replayed its log", async () => {
    const session = await open(zookeeper.port, { timeoutMs: 20_000 });
    const path = name();
    await session.create(path, bytes(""), { kind: "container" });
    const child = await session.create(`${path}/n-`, bytes(""), { kind: "ephemeral-sequential" });
    await zookeeper.server.restart({ keepData: true });
    await session.ready(performance.now() + 5_000);
    expect(await zookeeper.server.log()).not.toMatch(/digest.*mismatch|mismatch.*digest/i);
    await session.delete(child.path, -1);
    await until(async () => (await session.exists(path)) === undefined);
  });

  test("a session sends its credentials before anything else, on every connection", async () => {
    const link = await zookeeper.link();
    onTestFinished(() => link.close());
    const session = await open(link.port, { auth: [secret, { scheme: "digest", auth: "other:secret" }] });
    const path = name();
    await session.create(path, bytes("x"), { kind: "persistent", acl: own });
    const reading = new Promise((resolve, reject) => {
      session.onConnection((connected) => {
        if (connected) session.getData(path).then(resolve, reject);
      });
    });
    link.cut();
    link.heal();
    await reading;
    const stranger = await open(zookeeper.port);
    await expect(stranger.getData(path)).rejects.toMatchObject({ reason: "NO_AUTH" });
  });

  test("connecting does not make the server log a message about an old client", async () => {
    // The tests' other client is an old one.
    const { length: before } = await zookeeper.server.log();
    await open(zookeeper.port);
    expect((await zookeeper.server.log()).slice(before)).not.toContain("old client");
  });

  test("a session is refused with credentials that the server does not accept", async () => {
    const opening = open(zookeeper.port, { auth: [{ scheme: "unheard-of", auth: "x" }] });
    await expect(opening).rejects.toMatchObject({ reason: "AUTH_FAILED" });
  });

  test("a session finds servers by IPv6 addresses, with and without brackets", async () => {
    const server = createServer((socket) => {
      const on = connect(zookeeper.port, "127.0.0.1");
      socket.on("error", () => {}).pipe(on);
      on.on("error", () => {}).pipe(socket);
    });
    await new Promise<void>((resolve) => server.listen(0, "::1", resolve));
    onTestFinished(() => void server.close());
    const { port } = server.address() as AddressInfo;
    for (const host of ["::1", "[::1]"]) {
      const session = await open(0, { servers: [{ host, port }] });
      expect(await session.exists("/")).toBeDefined();
      await session.close();
    }
  });

  test("request ids wrap to 0 at 2^31, because negative ids are reserved", () => {
    const numbers: number[] = [];
    const calls = new PendingCalls(
      (request) => void numbers.push(request.readInt32BE(4)),
      () => {},
      0x7ffffffe,
    );
    for (let n = 0; n < 4; n++) void calls.send(exists("/"));
    expect(numbers).toEqual([0x7ffffffe, 0x7fffffff, 0, 1]);
  });

  test("replies arrive in order, and the requests of one tick take one round trip", async () => {
    const link = await zookeeper.link();
    onTestFinished(() => link.close());
    const session = await open(link.port, { timeoutMs: 20_000 });
    const path = name();
    await session.create(path, bytes(""), { kind: "persistent" });
    const order: string[] = [];
    let sent = "";
    link.intercept((data) => {
      sent += Buffer.from(data).toString("latin1");
      return undefined;
    });
    link.freeze("replies");
    const made = session.create(`${path}/n-`, bytes(""), { kind: "ephemeral-sequential" });
    const listed = session.getChildren(path);
    void made.then(() => order.push("made"));
    void listed.then(() => order.push("listed"));
    // Both requests name the path, and are sent before the first reply.
    await until(() => sent.split(path).length === 3, 5_000);
    link.heal();
    expect((await listed).children).toEqual([(await made).path.slice(path.length + 1)]);
    expect(order).toEqual(["made", "listed"]);
  });

  describe("its watches", () => {
    test("every watch fires once when the data or the children change", async () => {
      const session = await open(zookeeper.port);
      const path = name();
      await session.create(path, bytes(""), { kind: "persistent" });
      const [data, children] = [vi.fn(), vi.fn()];
      await session.getData(path, data);
      await session.setData(path, bytes("1"), -1);
      await session.setData(path, bytes("2"), -1);
      await until(() => data.mock.calls.length > 0);
      await session.getChildren(path, children);
      await session.create(`${path}/a`, bytes(""), { kind: "ephemeral" });
      await session.create(`${path}/b`, bytes(""), { kind: "ephemeral" });
      await until(() => children.mock.calls.length > 0);
      await session.exists("/");
      expect(data).toHaveBeenCalledOnce();
      expect(children).toHaveBeenCalledOnce();
    });

    test("many local watches share one watch on the server, and cause no warning", async () => {
      const warned = vi.fn();
      process.on("warning", warned);
      onTestFinished(() => void process.off("warning", warned));
      const session = await open(zookeeper.port);
      const path = name();
      await session.create(path, bytes(""), { kind: "persistent" });
      const watches = Array.from({ length: 50 }, () => vi.fn<() => void>());
      await Promise.all(watches.map((watch) => session.getData(path, watch)));
      expect((await zookeeper.watches()).get(path)).toBe(1);
      for (const watch of watches.slice(0, 25)) session.unwatch(watch);
      await session.delete(path, -1);
      await until(() => watches.slice(25).every((watch) => watch.mock.calls.length === 1));
      expect(watches.slice(0, 25).every((watch) => watch.mock.calls.length === 0)).toBe(true);
      await sleep(5);
      expect(warned).not.toHaveBeenCalled();
    });

    test("no watch is set on a missing node", async () => {
      const session = await open(zookeeper.port);
      const [path, watch] = [name(), vi.fn()];
      await expect(session.getData(path, watch)).rejects.toMatchObject({ reason: "NO_NODE" });
      expect((await zookeeper.watches()).has(path)).toBe(false);
      await session.close();
      expect(watch).not.toHaveBeenCalled();
    });
  });

  describe("its checks of nodes", () => {
    test("one request checks which of many nodes exist", async () => {
      const session = await open(zookeeper.port, { timeoutMs: 20_000 });
      const path = name();
      await session.create(path, bytes(""), { kind: "persistent" });
      const asked = [path, `${path}/a`, "/", `${path}/b`, path];
      const results = await Promise.allSettled(asked.map((each) => session.checkNode(each)));
      expect(results.map(({ status }) => status)).toEqual([
        "fulfilled",
        "rejected",
        "fulfilled",
        "rejected",
        "fulfilled",
      ]);
      expect(results[3]).toMatchObject({ reason: { reason: "NO_NODE", noEffect: true } });
      const { packets_received: requests } = await zookeeper.count(() =>
        Promise.all(Array.from({ length: 300 }, () => session.checkNode(path))),
      );
      // Reading the counters and any other connected clients also send requests.
      expect(requests).toBeLessThan(20);
    });

    test("repeated checks report a missing node once, and end when they are stopped", async () => {
      const session = await open(zookeeper.port, { timeoutMs: 400 });
      const path = name();
      await session.create(path, bytes(""), { kind: "persistent" });
      const [gone, unasked] = [vi.fn(), vi.fn()];
      session.keepChecking(path, gone);
      session.keepChecking(path, unasked)();
      await sleep(200);
      expect(gone).not.toHaveBeenCalled();
      await zookeeper.tree.remove(path);
      await until(() => gone.mock.calls.length > 0, 400);
      await sleep(200);
      expect(gone).toHaveBeenCalledOnce();
      expect(unasked).not.toHaveBeenCalled();
    });

    test(
      "repeated checks keep a session guaranteed for more than half of its timeout, across many timeouts",
      paced(async (pace) => {
        const session = await open(zookeeper.port, { timeoutMs: pace * 2_000 });
        const path = name();
        await session.create(path, bytes(""), { kind: "ephemeral" });
        session.keepChecking(path, () => {});
        let least = Number.POSITIVE_INFINITY;
        for (const end = performance.now() + pace * 5_000; performance.now() < end; await sleep(20)) {
          least = Math.min(least, session.certainUntil() - performance.now());
        }
        expect(least).toBeGreaterThan(pace * 900);
        expect(session.isConnected).toBe(true);
      }),
    );
  });

  test("a session is guaranteed for its timeout, from before the connect request was sent", async () => {
    const link = await zookeeper.link();
    onTestFinished(() => link.close());
    link.delay(100);
    const since = performance.now();
    const session = await open(link.port);
    // The reply took at least 100 ms, which must not extend the guarantee.
    expect(session.certainUntil()).toBeLessThanOrEqual(performance.now() + 900);
    expect(session.certainUntil()).toBeGreaterThan(since + 900);
    await session.close();
    expect(session.certainUntil()).toBe(Number.NEGATIVE_INFINITY);
  });

  test("only requests through the leader extend a session's guarantee, not reads", async () => {
    const session = await open(zookeeper.port, { timeoutMs: 4_000 });
    const initial = session.certainUntil();
    // A request through the leader vouches for the reads that ended a quarter of the timeout before it.
    for (const end = performance.now() + 2_500; performance.now() < end; await sleep(20)) await session.exists("/");
    expect(session.certainUntil()).toBeLessThanOrEqual(initial);
    await session.checkNode("/");
    expect(session.certainUntil()).toBeGreaterThan(initial + 500);
  });

  test("an idle session lives far beyond its timeout", async () => {
    const session = await open(zookeeper.port, { timeoutMs: 400 });
    const path = name();
    await session.create(path, bytes(""), { kind: "ephemeral" });
    await sleep(1_500);
    expect(await session.exists(path)).toBeDefined();
    expect(session.lost.aborted).toBe(false);
  });

  test("a session stays alive while it only receives events and sends no requests", async () => {
    const [session, other] = [await open(zookeeper.port, { timeoutMs: 400 }), await open(zookeeper.port)];
    const path = name();
    await other.create(path, bytes(""), { kind: "persistent" });
    const keepWatching = async (): Promise<void> => {
      await session.getData(path, () => void keepWatching().catch(() => {}));
    };
    await keepWatching();
    for (const end = performance.now() + 1_200; performance.now() < end; await sleep(10)) {
      await other.setData(path, bytes(""), -1);
    }
    expect(session.lost.aborted).toBe(false);
  });

  test("close ends the session on the server immediately", async () => {
    const session = await open(zookeeper.port, { timeoutMs: 20_000 });
    const path = name();
    await session.create(path, bytes(""), { kind: "ephemeral" });
    const inFlight = session.exists(path);
    await session.close();
    await inFlight;
    expect(await zookeeper.tree.paths()).not.toContain(path);
    expect(session.lost.aborted).toBe(true);
    await expect(session.exists("/")).rejects.toMatchObject({ reason: "CLOSED", noEffect: true });
    await expect(session.ready(performance.now() + 1_000)).rejects.toMatchObject({ reason: "CLOSED" });
    await session.close();
  });

  test("a session opens if only some servers are reachable", async () => {
    const session = await open([1, 2, zookeeper.port]);
    expect(session.isConnected).toBe(true);
    expect(session).toBeInstanceOf(Session);
  });
});
