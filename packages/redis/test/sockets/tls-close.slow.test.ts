import { connect, TLSSocket } from "node:tls";
import { portion } from "@dlock/conformance";
import { createLocks } from "@dlock/core";
import { redisProvider } from "@dlock/redis";
import { CertificateAuthority, redisTls } from "@dlock/testbed";
import { sleep } from "@dlock/testbed/kit";
import { AbstractConnector, Cluster, Redis } from "ioredis";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { secured, topologies, type Secured } from "./tls-side.js";

/** Sixteen rounds close once in each millisecond of a handshake. */
const rounds = process.env["DLOCK_TEST_ALL"] ? 48 : 16;
const [ours, other] = await Promise.all([CertificateAuthority.create(), CertificateAuthority.create()]);
const { ca } = ours;

/** Each topology runs half of the scenarios. */
const deployments = Object.entries(topologies).map(([name, start], place) => [name, start, portion(place, 2)] as const);

describe.each(deployments)("with %s", (_, start, isSelected) => {
  let servers: Secured;
  let mutualTlsServers: Secured;
  beforeAll(async () => {
    const certificate = await ours.issue();
    servers = await start(redisTls(ca, certificate));
    mutualTlsServers = await start(redisTls(ca, certificate, { clients: true }));
  });
  afterAll(() => Promise.all([servers.stop(), mutualTlsServers.stop()]));

  const scenarios = [
    ["a good certificate", () => ({ url: servers.secureUrl, tls: { ca } })],
    ["a certificate of another authority", () => ({ url: servers.secureUrl, tls: { ca: other.ca } })],
    ["a certificate for another host", () => ({ url: servers.secureUrl, tls: { ca, servername: "elsewhere" } })],
    ["client certificates required", () => ({ url: mutualTlsServers.secureUrl, tls: { ca } })],
    ["no TLS", () => ({ url: secured(servers.url), tls: { ca } })],
    ["a good certificate, and the application's client", () => servers.fromClient({ ca })],
    ["a certificate of another authority, and the application's client", () => servers.fromClient({ ca: other.ca })],
    ["client certificates required, and the application's client", () => mutualTlsServers.fromClient({ ca })],
  ] as const;
  const selected = scenarios.filter(([what]) => isSelected(what));
  test.each(selected)("locks may be closed at any moment of a handshake: %s", async (_what, entry) => {
    for (let round = 0; round < rounds; round++) {
      const locks = await createLocks(entry(), { backendTimeout: 500 });
      const attempt = locks.tryAcquire("k").catch(() => {});
      await sleep((round % 16) + Math.random());
      const closed = locks.close();
      if (round % 8 === 0) await Promise.all([attempt, closed]);
    }
  });

  test("sockets that are stuck in a handshake are destroyed after close, without an uncaught error", async () => {
    const onUncaught = vi.fn();
    process.on("uncaughtExceptionMonitor", onUncaught);
    const connectSpy = vi.spyOn(TLSSocket.prototype, "connect");
    onTestFinished(async () => {
      process.off("uncaughtExceptionMonitor", onUncaught);
      connectSpy.mockRestore();
      await Promise.all(servers.servers.map(({ server }) => server.resume()));
    });
    const openSockets = () => (connectSpy.mock.contexts as TLSSocket[]).filter((socket) => !socket.closed);
    // The kernel accepts connections for a paused server, which then neither finishes a handshake nor closes its end.
    await Promise.all(servers.servers.map(({ server }) => server.pause()));

    const locks = await createLocks({ url: servers.secureUrl, tls: { ca } }, { backendTimeout: 500 });
    const attempt = locks.tryAcquire("k").catch(() => {});
    await expect.poll(() => openSockets().some((socket) => !socket.connecting)).toBe(true);
    await Promise.all([locks.close(), attempt]);

    await expect.poll(() => openSockets().length).toBe(0);
    expect(onUncaught).not.toHaveBeenCalled();
  });
});

describe("the custom connector of the application's client is kept", () => {
  /** Returns a connector to a port that only the application knows. */
  function connectorTo(port: number, opened: { count: number }) {
    return class extends AbstractConnector {
      constructor(options: unknown) {
        super((options as { readonly disconnectTimeout?: number }).disconnectTimeout ?? 2_000);
      }
      /** A field, as in some applications. */
      connect = async () => {
        opened.count++;
        this.stream = connect({ host: "127.0.0.1", port, ca });
        return this.stream;
      };
    };
  }

  test.each(["one server", "a cluster"])("with %s", async (topology) => {
    const servers = await topologies[topology]?.(redisTls(ca, await ours.issue()));
    const [server] = servers?.servers ?? [];
    const opened = { count: 0 };
    const Connector = connectorTo(server?.peerPort ?? 0, opened);
    const client =
      topology === "one server"
        ? new Redis({ host: "nowhere", tls: {}, lazyConnect: true, Connector })
        : new Cluster([{ host: "127.0.0.1", port: 1, Connector, tls: {} } as { host: string }], { lazyConnect: true });
    try {
      await using locks = await createLocks(redisProvider(client), { backendTimeout: 2_000 });
      // The cluster's other nodes are connected to in the usual way, for which this client has no authority.
      await locks.tryAcquire("k").catch(() => {});
      expect(opened.count).toBeGreaterThan(0);
      if (topology === "one server") await locks.withLock("l", () => {});
    } finally {
      client.disconnect();
      await servers?.stop();
    }
  });
});
