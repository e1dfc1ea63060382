import { once } from "node:events";
import { type AddressInfo, connect } from "node:net";
import { createSecureContext, createServer } from "node:tls";
import { createLocks, type Locks } from "@dlock/core";
import { redisProvider } from "@dlock/redis";
import {
  CertificateAuthority,
  oddIdentityChecks,
  redisTls,
  startRedis,
  startRedisCluster,
  startRedisSentinel,
} from "@dlock/testbed";
import { assertFasterThan } from "@dlock/testbed/kit";
import { Cluster, Redis } from "ioredis";
import { Cluster as Cluster5 } from "ioredis-5";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { closedAfterTest, refusalsOf, topologies, type Secured } from "./tls-side.js";

const [ours, other] = await Promise.all([CertificateAuthority.create(), CertificateAuthority.create()]);
const { ca } = ours;

/** A refused connection is retried immediately, possibly before the certificate has been replaced. */
const works = async (locks: Locks): Promise<boolean> => locks.withLock("k", () => true).catch(() => false);

describe.each(Object.entries(topologies))("with %s", (topology, start) => {
  /** The error of a quorum names every member. */
  const code = topology === "a quorum" ? "LOCK_BACKEND" : "LOCK_CONFIG";

  async function expectRefusal(entry: Parameters<typeof refusalsOf>[0], reasons: readonly string[]) {
    const { errors, warnings, ms } = await refusalsOf(entry);
    for (const error of errors) {
      expect(error).toMatchObject({ code });
      for (const reason of reasons) expect(error?.message).toContain(reason);
    }
    // Providers in code have a listener of their own.
    if ("url" in entry) expect(warnings.join()).toContain(reasons[0]);
    assertFasterThan(ms, 3_000);
  }

  describe("and a good certificate", () => {
    let servers: Secured;
    beforeAll(async () => void (servers = await start(redisTls(ca, await ours.issue()))));
    afterAll(() => servers.stop());

    test.each([
      ["by address", (url: string) => url],
      ["by name", (url: string) => url.replaceAll("127.0.0.1", "localhost")],
    ])("locks are held, waited for and handed over, %s", async (_, place) => {
      await using locks = await createLocks({ url: place(servers.secureUrl), tls: { ca } });
      const first = await locks.acquire("k");
      const second = locks.acquire("k");
      expect(await locks.tryAcquire("k")).toBeUndefined();
      await first.release();
      const { fencingToken } = await second;
      expect(fencingToken).toBeGreaterThan(first.fencingToken ?? 0n);
      await (await second).release();
    });

    test("the options of the application's client are kept", async () => {
      await using locks = await createLocks(servers.fromClient({ ca }));
      await locks.withLock("k", () => {});
      await locks.close();
      await expectRefusal(servers.fromClient({ ca: other.ca }), ["unknown authority", "tls: { ca }"]);
    });

    test.each([
      ["the public authorities", {}],
      ["another one", { tls: { ca: other.ca } }],
    ])("a client that trusts only %s is advised to configure the authority", async (_, tls) => {
      await expectRefusal({ url: servers.secureUrl, ...tls }, ["unknown authority", "tls: { ca }", "self-signed"]);
    });

    test.each(oddIdentityChecks)(
      "a checkServerIdentity that %s accepts no server and does not crash the process",
      async (_way, checkServerIdentity, reported) => {
        for (const entry of [
          { url: servers.secureUrl, tls: { ca, checkServerIdentity } },
          servers.fromClient({ ca, checkServerIdentity }),
        ]) {
          await using locks = await createLocks(entry);
          await expect(locks.tryAcquire("k")).rejects.toThrow(reported);
        }
      },
    );

    test("a checkServerIdentity that is undefined leaves the check to Node", async () => {
      await using locks = await createLocks({ url: servers.secureUrl, tls: { ca, checkServerIdentity: undefined } });
      await locks.withLock("k", () => {});
    });
  });

  test("a certificate for another host is refused", async () => {
    const servers = await start(redisTls(ca, await ours.issue({ hosts: ["elsewhere"] })));
    try {
      await expectRefusal({ url: servers.secureUrl, tls: { ca } }, ["another host", "servername", "127.0.0.1"]);
      const named = { url: servers.secureUrl, tls: { ca, servername: "elsewhere" } };
      await using locks = await createLocks(named);
      await locks.withLock("k", () => {});
    } finally {
      await servers.stop();
    }
  });

  test("the error reports that a server requires client certificates", async () => {
    const servers = await start(redisTls(ca, await ours.issue(), { clients: true }));
    const { secureUrl: url } = servers;
    const reasons = ["client without a certificate", "tls: { cert, key }"];
    try {
      for (let round = 0; round < 2; round++) await expectRefusal({ url, tls: { ca } }, reasons);
      await expectRefusal({ url, tls: { ca, maxVersion: "TLSv1.2" } }, reasons);
      await expectRefusal({ url, tls: { ca, ...(await other.issue()) } }, [...reasons, "unknown ca"]);
      await expectRefusal({ url, tls: { ca, ...(await ours.issue({ validFor: -1_000 })) } }, [...reasons, "expired"]);
      await expectRefusal(servers.fromClient({ ca }), reasons);
      await using locks = await createLocks({ url, tls: { ca, ...(await ours.issue({ name: "app" })) } });
      await locks.withLock("k", () => {});
      await locks.close();
      let shown = await other.issue();
      await using renewed = await createLocks({ url, tls: { ca, cert: () => shown.cert, key: async () => shown.key } });
      await expect(renewed.tryAcquire("k")).rejects.toThrow("client without a certificate");
      shown = await ours.issue();
      await expect.poll(() => works(renewed)).toBe(true);
    } finally {
      await servers.stop();
    }
  });
});

test.each([
  ["Upstash", "default:s3cret@"],
  ["ElastiCache", "app:s3cret@"],
  ["Heroku", ":s3cret@"],
])("takes the URL of %s", async (_, user) => {
  const { config, extras } = redisTls(ca, await ours.issue());
  const redis = await startRedis(config, extras);
  onTestFinished(() => redis.stop());
  await redis.client.config("SET", "requirepass", "s3cret");
  await redis.client.acl("SETUSER", "app", "on", ">s3cret", "~*", "&*", "+@all");
  const url = redis.secureUrl.replace("//", `//${user}`);
  // Heroku uses its own certificate authority and does not publish it.
  for (const tls of [{ ca }, { rejectUnauthorized: false }]) {
    const locks = await createLocks({ url, tls });
    onTestFinished(() => locks.close());
    await locks.withLock("k", () => {});
  }
  const { errors } = await refusalsOf({ url });
  expect(errors[0]?.message).toContain("rejectUnauthorized: false");
});

test("the current certificate of the application's client is used", async () => {
  const { config, extras } = redisTls(ca, await ours.issue(), { clients: true });
  const redis = await startRedis(config, extras);
  onTestFinished(() => redis.stop());
  const tls = { ca, ...(await other.issue()) };
  const client = new Redis({ host: redis.host, port: redis.peerPort, tls, lazyConnect: true });
  const locks = await createLocks(closedAfterTest(redisProvider(client)));
  onTestFinished(() => locks.close());
  await expect(locks.tryAcquire("k")).rejects.toThrow("client without a certificate");
  client.options.tls = { ca, ...(await ours.issue()) };
  await expect.poll(() => works(locks)).toBe(true);
});

test("a certificate that is not for servers is refused for that", async () => {
  const servers = await topologies["one server"]?.(redisTls(ca, await ours.issue({ purpose: "client" })));
  try {
    const { errors } = await refusalsOf({ url: servers?.secureUrl ?? "", tls: { ca } });
    for (const error of errors) {
      expect(error).toMatchObject({ code: "LOCK_CONFIG", message: expect.stringMatching(/purpose.*serverAuth/) });
    }
  } finally {
    await servers?.stop();
  }
});

describe("behind a proxy that has a certificate for each name", () => {
  /** Provides the certificate for clients that send the host name (SNI). */
  async function proxyTo(port: number) {
    const named = createSecureContext(await ours.issue({ hosts: ["localhost"] }));
    const { cert, key } = await ours.issue({ hosts: ["default.example"] });
    const proxy = createServer({
      cert,
      key,
      SNICallback: (name, found) => found(null, name === "localhost" ? named : undefined),
    });
    proxy
      .on("tlsClientError", () => {})
      .on("secureConnection", (client) => {
        const server = connect(port, "127.0.0.1");
        client
          .on("error", () => {})
          .on("close", () => server.destroy())
          .pipe(server);
        server
          .on("error", () => {})
          .on("close", () => client.destroy())
          .pipe(client);
      });
    await once(proxy.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void proxy.close());
    return (proxy.address() as AddressInfo).port;
  }

  test("one server is reached by its name", async () => {
    const redis = await startRedis();
    onTestFinished(() => redis.stop());
    await using locks = await createLocks({ url: `rediss://localhost:${await proxyTo(redis.port)}`, tls: { ca } });
    await locks.withLock("k", () => {});
  });

  test.each([
    ["ioredis", Cluster],
    ["ioredis 5", Cluster5],
  ])("a cluster is reached by its name, with %s", async (_, Cluster) => {
    const cluster = await startRedisCluster(3);
    onTestFinished(() => cluster.stop());
    const ports = await Promise.all(cluster.nodes.map(({ port }) => proxyTo(port)));
    const natMap = Object.fromEntries(
      cluster.nodes.map(({ host, peerPort }, at) => [
        `${host}:${peerPort}`,
        { host: "localhost", port: ports[at] ?? 0 },
      ]),
    );
    const externalClient = new Cluster([{ host: "localhost", port: ports[0] ?? 0 }], {
      lazyConnect: true,
      natMap,
      dnsLookup: (host, found) => found(null, host),
      redisOptions: { tls: { ca } },
    });
    onTestFinished(() => externalClient.disconnect());
    await using locks = await createLocks(closedAfterTest(redisProvider(externalClient)));
    await locks.withLock("k", () => {});
  });

  test("Sentinel, and the primary that it names, are reached by their names", async () => {
    const all = await startRedisSentinel();
    onTestFinished(() => all.stop());
    const { sentinel, primary, name } = all;
    const tls = { ca };
    const externalClient = new Redis({
      sentinels: [{ host: "localhost", port: await proxyTo(sentinel.port) }],
      name,
      natMap: { [`${primary.host}:${primary.peerPort}`]: { host: "localhost", port: await proxyTo(primary.port) } },
      tls,
      sentinelTLS: tls,
      enableTLSForSentinelMode: true,
      lazyConnect: true,
    });
    await using locks = await createLocks(closedAfterTest(redisProvider(externalClient)));
    await locks.withLock("k", () => {});
  });
});

describe("a cluster whose certificates name hosts and no addresses", () => {
  async function during(config: object, work: (url: string) => Promise<void>): Promise<void> {
    const tls = redisTls(ca, await ours.issue({ hosts: ["localhost"] }));
    const cluster = await startRedisCluster(3, { ...tls.config, ...config }, tls.extras);
    try {
      await work(cluster.secureUrl.replaceAll("127.0.0.1", "localhost"));
    } finally {
      await cluster.stop();
    }
  }

  async function holdMany(entry: { readonly url: string; readonly tls: object }): Promise<void> {
    await using locks = await createLocks(entry);
    // On all nodes.
    const held = await Promise.all(Array.from({ length: 20 }, (_, n) => locks.acquire(`k${n}`)));
    await Promise.all(held.map((lock) => lock.release()));
  }

  test("works where it announces hosts", async () => {
    const config = { "cluster-announce-hostname": "localhost", "cluster-preferred-endpoint-type": "hostname" };
    await during(config, (url) => holdMany({ url, tls: { ca } }));
  });

  test("is refused where it announces addresses, unless the host is named", async () => {
    await during({}, async (url) => {
      const { errors, warnings } = await refusalsOf({ url, tls: { ca } });
      for (const error of errors) expect(error).toMatchObject({ code: "LOCK_CONFIG" });
      for (const text of ["another host", "the addresses that they announce", "127.0.0.1"]) {
        expect(`${errors[0]?.message}; ${warnings.join()}`).toContain(text);
      }
      await holdMany({ url, tls: { ca, servername: "localhost" } });
    });
  });
});

test.each([
  ["a certificate that is none", { cert: "-----BEGIN CERTIFICATE-----\nx\n-----END CERTIFICATE-----\n" }],
  ["a key of another certificate", { cert: (await ours.issue()).cert, key: (await ours.issue()).key }],
  ["an authority that is a number", { ca: 5 }],
])("%s is refused immediately, and not shown", async (_, tls) => {
  for (const url of ["rediss://h", "redis+sentinel://h/m", "redis+cluster://h", "redis+quorum://a,b,c"]) {
    const opened = createLocks({ url, tls });
    await expect(opened).rejects.toMatchObject({ code: "LOCK_CONFIG", message: expect.stringMatching(/node:tls|PEM/) });
    await expect(opened).rejects.not.toMatchObject({ message: expect.stringContaining("PRIVATE") });
  }
});
