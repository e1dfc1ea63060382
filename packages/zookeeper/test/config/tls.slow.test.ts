import { connect, createServer, type Socket } from "node:net";
import { createServer as createTlsServer } from "node:tls";
import { createLocks, type Locks } from "@dlock/core";
import {
  CertificateAuthority,
  isSelected,
  oddIdentityChecks,
  type StartedZooKeeper,
  startZooKeeper,
  type TlsPort,
  zookeeperTls,
} from "@dlock/testbed";
import { assertFasterThan, name, paced, sleep, took, until } from "@dlock/testbed/kit";
import { zookeeperProvider, type ZooKeeperServer } from "@dlock/zookeeper";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { forwardTo, listening } from "../forwarder.js";

interface Secured extends TlsPort {
  readonly zookeeper: StartedZooKeeper;
}

/** Selects the root, unless the URL has a path. */
function withPath(where: ZooKeeperServer): ZooKeeperServer {
  return { ...where, url: where.url.replace(/^zookeeper:\/\/[^/?]*(?=\?|$)/, "$&/") };
}

// Vitest fails the run on any unhandled error, so the tests need not check for those.
describe.runIf(isSelected("zookeeper"))("over TLS", () => {
  let authority: CertificateAuthority;
  let stranger: CertificateAuthority;
  const started: StartedZooKeeper[] = [];
  let right: Secured;
  let demanding: Secured;
  let elsewhere: Secured;
  let expired: Secured;

  async function secured(
    wanted: Parameters<CertificateAuthority["issue"]>[0],
    demandsCertificate = false,
  ): Promise<Secured> {
    const certificate = await authority.issue(wanted);
    const port = await zookeeperTls({ certificate, ca: authority.ca, demandsCertificate });
    const zookeeper = await startZooKeeper(port.config, port);
    started.push(zookeeper);
    return { ...port, zookeeper };
  }

  async function locksAt(where: ZooKeeperServer, more: object = {}): Promise<Locks> {
    const locks = await createLocks({ sessionTimeout: 4_000, ...withPath(where), ...more });
    onTestFinished(() => locks.close());
    return locks;
  }

  beforeAll(async () => {
    [authority, stranger] = await Promise.all([CertificateAuthority.create(), CertificateAuthority.create()]);
    [right, demanding, elsewhere, expired] = await Promise.all([
      secured({}),
      secured({}, true),
      secured({ hosts: ["elsewhere.example"] }),
      secured({ validFor: -60_000 }),
    ]);
  });
  afterAll(() => Promise.all(started.map((zookeeper) => zookeeper.stop())));

  test("a server with a private CA grants locks, by address and by host name", async () => {
    const key = name();
    const tls = { ca: authority.ca };
    const [address, byName] = [right.url, right.url.replace("127.0.0.1", "localhost")];
    const tokens: bigint[] = [];
    for (const where of [
      { url: address, tls },
      { url: byName, tls },
      { url: `${address}/?tls=true`, tls },
      { url: `${byName}?tls=true`, tls: { ...tls, servername: "localhost" } },
    ]) {
      const locks = await locksAt(where);
      tokens.push(await locks.withLock(key, async ({ fencingToken }) => fencingToken));
    }
    expect(tokens).toEqual(tokens.toSorted((a, b) => Number(a - b)));
    await using locks = await createLocks(zookeeperProvider({ url: `${address}/`, tls }, { sessionTimeout: 4_000 }));
    expect(await locks.withLock(key, async () => "works")).toBe("works");
    await locks.close();
    expect((await right.zookeeper.say("cons")).match(/queued/g)?.length ?? 0).toBeLessThan(10);
  });

  test("waiters are woken, and holds survive a reconnect", async () => {
    const key = name();
    // A server may take seconds to start again.
    const [server, patient] = [{ url: right.url, tls: { ca: authority.ca } }, { sessionTimeout: 20_000 }];
    const [one, two] = [await locksAt(server, patient), await locksAt(server, patient)];
    const lock = await one.acquire(key);
    const next = two.acquire(key);
    await sleep(100);
    await right.zookeeper.server.restart({ keepData: true });
    await sleep(500);
    lock.throwIfLost();
    expect(await lock.release()).toBe(true);
    await (await next).release();
  });

  test("a certificate function is called again for the current certificate", async () => {
    let shown = await stranger.issue();
    const tls = { ca: authority.ca, cert: () => shown.cert, key: async () => shown.key };
    const locks = await locksAt({ url: demanding.url, tls });
    await expect(locks.tryAcquire(name())).rejects.toThrow("tls: { cert, key }");
    shown = await authority.issue();
    expect(await locks.withLock(name(), async () => "works")).toBe("works");
  });

  test("a client can be the creator through a certificate or a password", async () => {
    const tls = { ca: authority.ca, ...(await authority.issue({ name: "alice" })) };
    for (const where of [
      { url: `${demanding.url}/certified`, tls },
      { url: `${demanding.url.replace("//", "//me:hunter2@")}/both`, tls },
      { url: `${right.url.replace("//", "//me:hunter2@")}/password`, tls: { ca: authority.ca } },
    ]) {
      const warnings: string[] = [];
      const locks = await locksAt(where, { acl: "creator" });
      locks.on("warning", ({ code }) => void warnings.push(code));
      const lock = await locks.acquire("key", { ttl: 4_000 });
      expect(await lock.release()).toBe(true);
      expect(warnings).toEqual([]);
    }
  });

  test.each(oddIdentityChecks)(
    "a checkServerIdentity that %s rejects the server without crashing the process",
    async (_, checkServerIdentity, received) => {
      const locks = await locksAt({ url: right.url, tls: { ca: authority.ca, checkServerIdentity } });
      await expect(locks.tryAcquire("key")).rejects.toThrow(received);
    },
  );

  test("a checkServerIdentity that is undefined leaves the check to Node", async () => {
    const locks = await locksAt({ url: right.url, tls: { ca: authority.ca, checkServerIdentity: undefined } });
    expect(await locks.withLock(name(), async () => "works")).toBe("works");
  });

  test("a certificate that the server never requested cannot identify the creator, and the error explains that", async () => {
    const tls = { ca: authority.ca, ...(await authority.issue({ name: "alice" })) };
    const locks = await locksAt({ url: `${right.url}/unasked`, tls }, { acl: "creator" });
    await expect(locks.tryAcquire("key")).rejects.toThrow(/INVALID_ACL.*ssl\.clientAuth.*user:password@/);
  });

  // The usual mistakes are in the expected output of integration-tests, for all backends.
  describe("every call fails immediately with one clear error for", () => {
    const cases: readonly (readonly [
      what: string,
      where: () => Promise<ZooKeeperServer> | ZooKeeperServer,
      said: RegExp,
    ])[] = [
      [
        "another authority",
        () => ({ url: right.url, tls: { ca: stranger.ca } }),
        /unknown authority \(unable to verify the first certificate.* tls: \{ ca \}/,
      ],
      [
        "a certificate for another host, dialled by address",
        () => ({ url: elsewhere.url, tls: { ca: authority.ca } }),
        /another host \(IP: 127\.0\.0\.1 is not in the cert's list.* tls: \{ servername \}/,
      ],
      [
        "a certificate that is not for servers",
        async () => {
          const listener = createTlsServer(await authority.issue({ purpose: "client" })).on("tlsClientError", () => {});
          return { url: `zookeeper://127.0.0.1:${await listening(listener)}`, tls: { ca: authority.ca } };
        },
        /not for servers.*purpose.*serverAuth/,
      ],
      [
        "an expired client certificate",
        async () => ({
          url: demanding.url,
          tls: { ca: authority.ca, ...(await authority.issue({ name: "alice", validFor: -60_000 })) },
        }),
        /a client without a certificate.*alert.* Set tls: \{ cert, key \}/,
      ],
      [
        "TLS to two ports without",
        () => {
          const hosts = [right, expired].map(({ zookeeper: { port } }) => `127.0.0.1:${port}`);
          return { url: `zookeeper://${hosts.join(",")}`, tls: { ca: authority.ca } };
        },
        /a port without TLS.*replies in plaintext.*secureClientPort/,
      ],
      [
        "TLS to a server of another kind, without it",
        async () => {
          const port = await listening(createServer((socket) => socket.end("HTTP/1.1 400 Bad Request\r\n\r\n")));
          return { url: `zookeeper://127.0.0.1:${port}`, tls: { ca: authority.ca } };
        },
        /a port without TLS.*secureClientPort/,
      ],
      ["no TLS to a port that demands certificates", () => ({ url: demanding.url }), /a connection without TLS/],
      [
        "a password, and a certificate for another host",
        () => ({ url: elsewhere.url.replace("//", "//me:hunter2@"), tls: { ca: authority.ca } }),
        /another host(?!.*hunter2)/,
      ],
    ];

    test.each(cases)("%s", async (_, where, received) => {
      const place = await where();
      const locks = await locksAt(place);
      const error = { code: "LOCK_CONFIG", field: "tls", message: expect.stringMatching(received) };
      const calls = [
        () => locks.acquire("key"),
        () => locks.tryAcquire("key"),
        () => locks.inspect("key"),
        async () => createLocks({ ...withPath(place) }, { connect: true }),
      ];
      for (const call of calls) {
        const outcome = call();
        assertFasterThan(await took(outcome.catch(() => {})), 2_500);
        await expect(outcome).rejects.toMatchObject(error);
      }
    });
  });

  describe.each([
    ["resets connections", (client: Socket) => client.resetAndDestroy()],
    ["ends them", (client: Socket) => client.end()],
  ])("a server that %s before the TLS handshake", (_, refuse) => {
    test.each(["acquire", "tryAcquire", "inspect", "connect"] as const)(
      "may be starting, so %s retries and succeeds",
      async (call) => {
        const forwarder = await forwardTo(right.port);
        forwarder.refuse = refuse;
        const where = { url: `zookeeper://127.0.0.1:${forwarder.port}`, tls: { ca: authority.ca } };
        const locks = await locksAt(where);
        const outcome: Promise<unknown> =
          call === "connect" ? createLocks({ ...withPath(where) }, { connect: true }) : locks[call](name());
        let over = false;
        outcome.catch(() => {}).finally(() => (over = true));
        await until(() => forwarder.refused >= 3);
        expect(over).toBe(false);
        forwarder.refuse = undefined;
        const result = await outcome;
        if (call === "connect") await (result as Locks).close();
      },
    );

    test("and never uses TLS causes an error that names both possible causes", async () => {
      const forwarder = await forwardTo(right.port);
      forwarder.refuse = refuse;
      const where = { url: `zookeeper://127.0.0.1:${forwarder.port}`, tls: { ca: authority.ca } };
      const locks = await locksAt(where);
      const message = expect.stringMatching(/aborted the TLS handshake: it is not ready yet, or that port does not/);
      const options = { backendTimeout: 1_000 };
      const error = { code: "LOCK_BACKEND", retryable: true, message };
      await Promise.all([
        expect(locks.acquire("key", options)).rejects.toMatchObject(error),
        expect(locks.tryAcquire("key", options)).rejects.toMatchObject(error),
        // This waits for the whole startup timeout.
        expect(locks.inspect("key")).rejects.toMatchObject(error),
      ]);
      expect(forwarder.refused).toBeGreaterThan(3);
    });
  });

  test("rejectUnauthorized: false trusts any server", async () => {
    for (const { url } of [elsewhere, expired]) {
      const locks = await locksAt({ url, tls: { rejectUnauthorized: false } });
      expect(await locks.withLock(name(), async () => "works")).toBe("works");
    }
  });

  test("servers with a wrong certificate are skipped", async () => {
    const hosts = [elsewhere, expired, right].map(({ port }) => `127.0.0.1:${port}`);
    const locks = await locksAt({ url: `zookeeper://${hosts.join(",")}`, tls: { ca: authority.ca } });
    expect(await locks.withLock(name(), async () => "works")).toBe("works");
  });

  test("a wrong certificate is not a permanent error while some servers are unreachable", async () => {
    const locks = await locksAt({
      url: `zookeeper://127.0.0.1:1,127.0.0.1:${expired.port}`,
      tls: { ca: authority.ca },
    });
    await expect(locks.tryAcquire("key")).rejects.toMatchObject({ code: "LOCK_BACKEND", retryable: true });
  });

  test("nothing is sent before the server has presented its certificate", async () => {
    const received: Buffer[] = [];
    const plaintextPort = await listening(
      createServer((socket) => socket.on("data", (chunk: Buffer) => received.push(chunk))),
    );
    const { cert, key } = await authority.issue({ hosts: ["elsewhere.example"] });
    const read: Buffer[] = [];
    const impostor = createTlsServer({ cert, key }, (socket) => {
      socket.on("error", () => {}).on("data", (chunk: Buffer) => read.push(chunk));
    });
    const secure = await listening(impostor.on("tlsClientError", () => {}));
    for (const port of [plaintextPort, secure]) {
      const locks = await locksAt({ url: `zookeeper://me:hunter2@127.0.0.1:${port}`, tls: { ca: authority.ca } });
      await expect(locks.tryAcquire("key")).rejects.toMatchObject({
        code: expect.stringMatching(/^LOCK_(BACKEND|CONFIG)$/),
      });
    }
    // This is a handshake to an IP address, so it contains no host name.
    expect(Buffer.concat(received)[0]).toBe(0x16);
    expect(Buffer.concat(received).toString("latin1")).not.toMatch(/hunter2|127\.0\.0\.1/);
    expect(Buffer.concat(read)).toHaveLength(0);
  });

  test("a server that never finishes the handshake times out", async () => {
    const port = await listening(createServer(() => {}));
    const locks = await locksAt({ url: `zookeeper://127.0.0.1:${port}`, tls: { ca: authority.ca } });
    const outcome = locks.tryAcquire("key");
    assertFasterThan(await took(outcome.catch(() => {})), 6_000);
    await expect(outcome).rejects.toMatchObject({ message: expect.stringContaining("no answer for 3000 ms") });
  });

  test("closing during a handshake does not crash the process", async () => {
    for (const port of [right.port, expired.port, demanding.port, right.zookeeper.port]) {
      for (const ms of [0, 1, 2, 4, 8, 16, 32]) {
        const locks = await createLocks({ url: `zookeeper://127.0.0.1:${port}/`, tls: { ca: authority.ca } });
        const outcome = locks.tryAcquire("key").catch((error: unknown) => error);
        await sleep(ms);
        assertFasterThan(await took(locks.close()), 2_000);
        await outcome;
      }
    }
  });

  test("non-TLS bytes at any point of the handshake cause an ordinary error", async () => {
    const { cert, key } = await authority.issue();
    const tlsServer = createTlsServer({ cert, key }, (socket) => socket.on("error", () => {}));
    const there = await listening(tlsServer.on("tlsClientError", () => {}));
    for (let round = 0; round < 40; round++) {
      const peer = createServer((client) => {
        const on = connect(there, "127.0.0.1");
        on.on("error", () => {}).on("close", () => client.destroySoon());
        client.on("error", () => {}).on("close", () => on.destroy());
        client.pipe(on);
        let offset = 0;
        on.on("data", (chunk: Buffer) => {
          const at = round * 37 - offset;
          offset += chunk.length;
          const byte = chunk[at];
          if (byte !== undefined) chunk[at] = byte ^ 0xff;
          client.write(chunk);
        });
      });
      await using locks = await createLocks(
        { url: `zookeeper://127.0.0.1:${await listening(peer)}/`, tls: { ca: authority.ca } },
        { backendTimeout: 300 },
      );
      await expect(locks.tryAcquire("key")).rejects.toMatchObject({
        code: expect.stringMatching(/^LOCK_(BACKEND|CONFIG)$/),
      });
    }
  });

  test("a certificate that expires during holds and waits ends the holds in time, and is reported as the cause", async () => {
    // The server has to start within this time, which takes it seconds on a busy machine.
    const validFor = 12_000;
    const expiry = Date.now() + validFor;
    const server = await secured({ validFor });
    const open = () => locksAt({ url: server.url, tls: { ca: authority.ca } }, { sessionTimeout: 2_000 });
    const [holder, waiter] = [await open(), await open()];
    const key = name();
    const lock = await holder.acquire(key);
    const waiting = waiter.acquire(key, { backendTimeout: 6_000 }).catch((error: unknown) => error);
    await sleep(expiry - Date.now() + 1_500);
    // An open connection keeps working, because certificates are checked only during the handshake.
    lock.throwIfLost();
    await server.zookeeper.server.restart({ keepData: true });
    await until(() => lock.signal.aborted, 30_000);
    expect(() => lock.throwIfLost()).toThrow(expect.objectContaining({ code: "LOCK_LOST" }));
    expect(await lock.release()).toBe(false);
    const message = expect.stringContaining("certificate has expired");
    expect(await waiting).toMatchObject({ code: "LOCK_BACKEND", retryable: true, message });
    // A new client has never seen a valid certificate.
    await expect((await open()).acquire(key)).rejects.toMatchObject({ code: "LOCK_CONFIG", message });
  });

  const outage = async (pace: number): Promise<void> => {
    const shortTimeoutMs = pace * 8_000;
    const expectOutage = async (port: number, reason: RegExp, sessionTimeout: number): Promise<void> => {
      const forwarder = await forwardTo(right.port);
      const where = { url: `zookeeper://127.0.0.1:${forwarder.port}`, tls: { ca: authority.ca } };
      const [holder, waiter] = [await locksAt(where, { sessionTimeout }), await locksAt(where, { sessionTimeout })];
      const key = name();
      const lock = await holder.acquire(key, { ttl: sessionTimeout });
      const reported: string[] = [];
      waiter.on("backendFailed", ({ error }) => void reported.push((error as Error).message));
      const waiting = waiter.acquire(key, { backendTimeout: pace * 60_000 });
      waiting.catch(() => {});
      const impatient = waiter.acquire(key, { backendTimeout: shortTimeoutMs }).catch((error: unknown) => error);
      await until(async () => (await holder.inspect(key)).waiters.length === 2);
      forwarder.targetPort = port;
      forwarder.cut();
      const error = { code: "LOCK_BACKEND", retryable: true, message: expect.stringMatching(reason) };
      await Promise.all([
        impatient.then((outcome) => expect(outcome).toMatchObject(error)),
        expect(waiter.tryAcquire(key, { backendTimeout: shortTimeoutMs })).rejects.toMatchObject(error),
      ]);
      expect(reported.join()).toMatch(reason);
      expect(lock.signal.aborted).toBe(sessionTimeout < shortTimeoutMs);
      forwarder.targetPort = right.port;
      forwarder.cut();
      await lock.release();
      await (await waiting).release();
      // Close both in parallel, because each waits for requests from the outage that may still arrive.
      await Promise.all([holder.close(), waiter.close()]);
    };
    const outages = [
      [expired.port, /certificate has expired/],
      [elsewhere.port, /not in the cert's list/],
      [demanding.port, /tls: \{ cert, key \}/],
      // A plaintext port simply closes a connection that it does not understand.
      [right.zookeeper.port, /(?:)/],
    ] as const;
    // Test sessions that expire during the wait and sessions that survive. The short ones must outlast the handshakes
    // of all sixteen clients.
    await Promise.all(
      outages.flatMap(([port, reason]) => [3_000, 30_000].map((timeout) => expectOutage(port, reason, pace * timeout))),
    );
  };
  test("after a successful connect, an invalid certificate is reported as an outage with its cause", paced(outage));
});
