import { connect as dial, createServer, type Socket } from "node:net";
import { TLSSocket } from "node:tls";
import { createLocks, LockConfigError, type LockError } from "@dlock/core";
import { sqlProvider } from "@dlock/sql";
import {
  addMysqlUser,
  CertificateAuthority,
  type Certificate,
  isSelected,
  mysqlTls,
  oddIdentityChecks,
  startMariadb,
  startMysql,
} from "@dlock/testbed";
import { until } from "@dlock/testbed/kit";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { application, newKey } from "../helpers/server.js";
import { refusalOf, refuses, strategies, works } from "../helpers/tls-outcomes.js";

const password = "Sn1ffMe";
const families = [
  { name: "mariadb", start: startMariadb },
  { name: "mysql", start: startMysql },
] as const;

const packet = (sequence: number, body: Buffer) =>
  Buffer.concat([Buffer.from([body.length & 0xff, body.length >> 8, 0, sequence]), body]);
const capabilities = { tls: 0xffff, clear: 0xf7ff };

/** The greeting of a server that uses this authentication plugin. */
function greeting(plugin: string, lower: number): Buffer {
  const body = [
    Buffer.from("\x0a8.4.0\0\x01\0\0\0" + "a".repeat(8) + "\0", "latin1"),
    Buffer.from([lower & 0xff, lower >> 8, 45, 2, 0, 0xff, 0xdf, 21, ...Array.from({ length: 10 }, () => 0)]),
    Buffer.from(`${"b".repeat(12)}\0${plugin}\0`),
  ];
  return packet(0, Buffer.concat(body));
}

/** A fake server that records everything it receives in plaintext. */
async function sniff(...said: readonly Buffer[]): Promise<{ readonly port: number; readonly received: () => Buffer }> {
  let received = Buffer.alloc(0);
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    const left = [...said];
    sockets.add(socket);
    socket.on("error", () => {});
    const respond = () => {
      const next = left.shift();
      if (next !== undefined) socket.write(next);
    };
    socket.on("data", (data: Buffer) => {
      received = Buffer.concat([received, data]);
      respond();
    });
    respond();
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return { port: (server.address() as { readonly port: number }).port, received: () => received };
}

describe("TLS parameters that could result in plaintext are rejected before anything is sent", () => {
  test.each([
    "ssl=",
    "ssl",
    "ssl=null",
    "ssl=TRUE",
    "ssl=true&ssl-mode=REQUIRED",
    "ssl=false",
    "ssl-mode=PREFERRED",
    "ssl-mode=preferred",
    "ssl-mode=strict",
    "sslaccept=accept_invalid_certs",
    "sslaccept=strict&ssl-mode=DISABLED",
    "ssl=0",
    "ssl=1",
    'ssl=""',
    'ssl="Amazon RDS"',
    "ssl=[]",
    "ssl=[{}]",
    "ssl={",
    "ssl={}&ssl={}",
    "ssl={}&ssl=null",
    "ssl=null&ssl={}",
    "SSL={}",
    "sslmode=prefer",
    'ssl={"rejectUnauthorized":"false"}',
    'ssl={"rejectUnauthorized":0}',
    'ssl={"verifyIdentity":"false"}',
    'ssl={"verifyIdentity":null}',
    'ssl={"rejectUnauthorised":false}',
    'ssl={"cert":"no certificate"}',
    "ssl=Nobody",
    "ssl=%00",
  ])("?%s", async (query) => {
    const { port, received } = await sniff();
    const encoded = query.replaceAll(/[{}"[\]]/g, encodeURIComponent);
    for (const scheme of ["mysql", "mariadb"]) {
      for (const strategy of strategies) {
        const error = await refusalOf(`${scheme}://u:${password}@127.0.0.1:${port}/d?strategy=${strategy}&${encoded}`);
        expect(error).toBeInstanceOf(LockConfigError);
        expect(error.message).not.toContain(password);
      }
    }
    expect(received()).toHaveLength(0);
  });
});

describe("the password is not sent before the TLS handshake, whatever the server requests", () => {
  const full = packet(2, Buffer.from([1, 4]));
  const cases: readonly (readonly [string, readonly Buffer[]])[] = [
    ["a server without TLS", [greeting("caching_sha2_password", capabilities.clear), full]],
    ["no TLS behind the greeting", [greeting("caching_sha2_password", capabilities.tls), full, full]],
    [
      "the password in clear",
      [
        greeting("mysql_clear_password", capabilities.tls),
        packet(2, Buffer.from("\xfemysql_clear_password\0", "latin1")),
      ],
    ],
    [
      "an answer before the question",
      [
        Buffer.concat([
          greeting("caching_sha2_password", capabilities.tls),
          packet(1, Buffer.from(`\xfecaching_sha2_password\0${"c".repeat(20)}\0`, "latin1")),
          packet(2, Buffer.from([1, 4])),
        ]),
      ],
    ],
    ["sha256_password", [greeting("sha256_password", capabilities.tls)]],
  ];
  test.each(cases)("%s", async (_, said) => {
    const { port, received } = await sniff(...said);
    for (const [query, beside] of [
      ["?ssl={}", {}],
      [`?ssl=${encodeURIComponent('{"rejectUnauthorized":false}')}`, {}],
      ["?ssl=Amazon%20RDS", {}],
      ["", { tls: {} }],
      ["", { tls: { rejectUnauthorized: false } }],
    ] as const) {
      const url = `mysql://u5er:${password}@127.0.0.1:${port}/d${query}`;
      await using locks = await createLocks({ url, ...beside }, { backendTimeout: 400 });
      const error = await locks.tryAcquire("k").catch((failure: unknown) => failure);
      expect((error as LockError).code).toMatch(/^LOCK_(?:CONFIG|BACKEND)$/);
    }
    expect(received().includes(password)).toBe(false);
    expect(received().includes("u5er")).toBe(false);
  });
});

/**
 * Starts a server that requests the unhashed password over TLS. Resolves with its port and a function that returns what
 * it received.
 */
async function tokenServer(certificate: Certificate) {
  let received = "";
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket.on("error", () => {}));
    socket.write(greeting("mysql_native_password", capabilities.tls));
    socket.once("data", (data: Buffer) => {
      // The TLS handshake follows the SSL request.
      socket.pause();
      socket.unshift(data.subarray(36));
      const secured = new TLSSocket(socket, { isServer: true, ...certificate });
      secured.on("error", () => {});
      secured.once("data", () => {
        secured.write(packet(3, Buffer.from("\xfemysql_clear_password\0", "latin1")));
        secured.on("data", (data: Buffer) => (received += data.toString("latin1", 4)));
      });
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return { port: (server.address() as { readonly port: number }).port, received: () => received };
}

test("a service that uses tokens as passwords receives them unhashed once it has been verified", async () => {
  const authority = await CertificateAuthority.create();
  const server = await tokenServer(await authority.issue());
  const url = `mysql://app@localhost:${server.port}/d`;
  const tryWith = async (tls: object) => {
    const locks = await createLocks({ url, tls, password: async () => "t0ken" }, { backendTimeout: 1_000 });
    onTestFinished(() => locks.close());
    return locks.tryAcquire("k").catch((error: unknown) => error);
  };
  const refused = await tryWith({ rejectUnauthorized: false });
  expect(refused).toMatchObject({ code: "LOCK_CONFIG", message: expect.stringContaining("a verified TLS connection") });
  expect(server.received()).toBe("");
  await tryWith({ ca: authority.ca });
  expect(server.received()).toBe("t0ken\0");
});

describe("the tls option together with a URL", () => {
  const url = "mysql://u:p@127.0.0.1:1/d";
  test.each<readonly [string, unknown]>([
    [url, true],
    [url, null],
    [url, []],
    [url, { verifyIdentity: false }],
    [url, { rejectUnauthorized: "false" }],
    [url, { cert: "no certificate" }],
    [`${url}?ssl={}`, {}],
    [`${url}?ssl=Amazon%20RDS`, {}],
  ])("%s %j is refused", async (place, tls) => {
    const error = await refusalOf({ url: place, tls });
    expect(error).toBeInstanceOf(LockConfigError);
    expect((error as LockConfigError).field).toMatch(/tls/);
    expect(() => sqlProvider({ url: place, tls: tls as object })).toThrow(LockConfigError);
  });
});

describe.each(families.filter(({ name }) => isSelected(name)))("a $name with TLS", ({ start: startServer }) => {
  let authority: CertificateAuthority;
  let good: Awaited<ReturnType<typeof start>>;
  beforeAll(async () => {
    authority = await CertificateAuthority.create();
    good = await start(await authority.issue(), () => {});
  });
  afterAll(() => good.database.stop());

  async function start(certificate: Certificate, after: (work: () => Promise<void>) => void = onTestFinished) {
    const { config, files } = mysqlTls(authority, certificate);
    const database = await startServer(config, { files });
    after(() => database.stop());
    return { database, url: await addMysqlUser(database, "SSL") };
  }

  const ssl = (options: object) => `?ssl=${encodeURIComponent(JSON.stringify(options))}`;
  const named = (url: string) => url.replace("127.0.0.1", "localhost");

  describe.each(strategies)("is used by %s", (strategy) => {
    test("verified, by the URL and the address", () =>
      works({ url: `${good.url}${ssl({ ca: authority.ca })}`, strategy }));
    test("verified, by the URL and the name", () =>
      works({ url: `${named(good.url)}${ssl({ ca: authority.ca })}`, strategy }));
    test("verified, by tls", () => works({ url: good.url, tls: { ca: authority.ca }, strategy }));
    test("unverified, when the URL requests that", () =>
      works({ url: `${good.url}${ssl({ rejectUnauthorized: false })}`, strategy }));
    test("unverified, by tls", () => works({ url: good.url, tls: { rejectUnauthorized: false }, strategy }));
  });

  test("an untrusted certificate authority", async () => {
    await refuses({ url: `${good.url}${ssl({})}` }, /tls: { ca }/, "rejectUnauthorized");
    await refuses({ url: `${good.url}?ssl=Amazon%20RDS` }, /tls: { ca }/);
    await refuses({ url: good.url, tls: { ca: (await CertificateAuthority.create()).ca } }, /tls: { ca }/);
  });

  test("a certificate for another host", async () => {
    const { url } = await start(await authority.issue({ hosts: ["db.internal", "127.0.0.2"], name: "localhost" }));
    for (const place of [url, named(url)]) {
      await refuses({ url: `${place}${ssl({ ca: authority.ca })}` }, /is not (?:in the )?cert/, /verifyIdentity/);
      await refuses({ url: `${place}${ssl({ ca: authority.ca, verifyIdentity: true })}` }, /is not (?:in the )?cert/);
      await refuses({ url: place, tls: { ca: authority.ca } }, /is not (?:in the )?cert/);
      await works({ url: place, tls: { ca: authority.ca, servername: "db.internal" } });
      await works({ url: `${place}${ssl({ ca: authority.ca, verifyIdentity: false })}` });
      await works({ url: `${place}${ssl({ rejectUnauthorized: false })}` });
    }
  });

  test.each(oddIdentityChecks)(
    "a checkServerIdentity that %s rejects the server without crashing the process",
    async (_, checkServerIdentity, said) => {
      const locks = await createLocks({ url: good.url, tls: { ca: authority.ca, checkServerIdentity } });
      onTestFinished(() => locks.close());
      await expect(locks.tryAcquire("k")).rejects.toThrow(said);
    },
  );

  test("a certificate for the IP address only, when connecting by name", async () => {
    const { url } = await start(await authority.issue({ hosts: ["127.0.0.1"], name: "db" }));
    await works({ url, tls: { ca: authority.ca } });
    await refuses({ url: named(url), tls: { ca: authority.ca } }, /is not (?:in the )?cert/);
  });

  test("the application's knex keeps its driver's default verification", async () => {
    const { url } = await start(await authority.issue({ hosts: ["db.internal"] }));
    const { hostname: host, port, username: user, password: secret } = new URL(url);
    const connect = (options: object, more: object) =>
      application(url, {
        connection: { host, port: Number(port), user, password: secret, database: "dlock", ssl: options, ...more },
      });
    const held = async (options: object, more: object = {}) => {
      const provider = sqlProvider(connect(options, more));
      const locks = await createLocks(provider);
      onTestFinished(() => locks.close());
      return (await locks.acquire(newKey())).release();
    };
    await held({ ca: authority.ca });
    await held({ rejectUnauthorized: false });
    const through = { stream: () => dial(Number(port), host), host: "elsewhere.example" };
    await held({ ca: authority.ca }, through);
    await held({ rejectUnauthorized: false }, { stream: () => dial(Number(port), host).setNoDelay() });
    await expect(held({ ca: authority.ca, verifyIdentity: true })).rejects.toThrow(/is not (?:in the )?cert/);
    await expect(held({})).rejects.toBeInstanceOf(LockConfigError);
  });

  test("a server that requires a client certificate", async () => {
    const url = await addMysqlUser(good.database, "X509", "certified");
    const mine = await authority.issue({ name: "certified" });
    const foreign = await (await CertificateAuthority.create()).issue();
    await refuses({ url, tls: { ca: authority.ca } }, /tls: { cert, key }/);
    await refuses({ url, tls: { ca: authority.ca, ...foreign } }, /certificate/);
    await works({ url, tls: { ca: authority.ca, ...mine } });
    await works({ url: `${url}${ssl({ ca: authority.ca, ...mine })}` });
    let shown = foreign;
    const tls = { ca: authority.ca, cert: () => shown.cert, key: async () => shown.key };
    const locks = await createLocks({ url, tls });
    onTestFinished(() => locks.close());
    await expect(locks.tryAcquire(newKey())).rejects.toThrow("certificate");
    shown = mine;
    expect(await locks.withLock(newKey(), async () => "works")).toBe("works");
  });

  test("a plaintext connection to a user or server that requires TLS", async () => {
    await refuses({ url: good.url }, /requires TLS.*tls: {}/);
    const strict = await start(await authority.issue());
    await strict.database.query("SET GLOBAL require_secure_transport = ON");
    await refuses({ url: strict.url }, /(?:over|requires) TLS.*tls: {}/);
  });

  test("a certificate that expires under holders and waiters", async () => {
    const { database, url } = await start(await authority.issue({ validFor: 8_000 }));
    const expired = performance.now() + 8_000;
    const where = { url, tls: { ca: authority.ca } };
    const [a, b] = [await createLocks(where, { ttl: 2_000 }), await createLocks(where, { ttl: 2_000 })];
    onTestFinished(() => Promise.all([a.close(), b.close()]).then(() => {}));
    const key = newKey();
    const lock = await a.acquire(key);
    const waiting = b.acquire(key, { waitTimeout: 30_000 }).catch((error: unknown) => error as LockError);
    await until(() => performance.now() > expired, 10_000);
    await database.server.restart({ keepData: true });
    await until(() => lock.signal.aborted, 10_000);
    // The certificate was valid before, and may be renewed.
    expect(await waiting).toMatchObject({ code: "LOCK_BACKEND", retryable: true });
    expect(((await waiting) as LockError).message).toContain("expired");
  });
});
