import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createLocks, LockConfigError, type LockError } from "@dlock/core";
import { sqlProvider } from "@dlock/sql";
import {
  addPostgresUser,
  CertificateAuthority,
  type Certificate,
  isSelected,
  oddIdentityChecks,
  postgresTls,
  type StartedDatabase,
  startPostgres,
} from "@dlock/testbed";
import { sleep, until } from "@dlock/testbed/kit";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { application, newKey } from "../helpers/server.js";
import { refusalOf, refuses, strategies, works } from "../helpers/tls-outcomes.js";

const password = "Sn1ffMe";

/** A fake server that records everything it receives in plaintext. */
async function sniff(answerToTls = "S"): Promise<{ readonly port: number; readonly received: () => Buffer }> {
  let received = Buffer.alloc(0);
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on("error", () => {});
    socket.on("data", (data: Buffer) => {
      received = Buffer.concat([received, data]);
      if (data.length === 8) socket.write(answerToTls);
      // Request the password in plaintext.
      else if (data.length > 8 && data.readInt32BE(4) === 196_608) {
        socket.write(Buffer.from([82, 0, 0, 0, 8, 0, 0, 0, 3]));
      }
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return { port: (server.address() as { readonly port: number }).port, received: () => received };
}

function setEnvironment(name: string, value: string): void {
  const before = process.env[name];
  process.env[name] = value;
  onTestFinished(() => {
    if (before === undefined) delete process.env[name];
    else process.env[name] = before;
  });
}

describe("TLS parameters that could result in plaintext are rejected before anything is sent", () => {
  test.each([
    "sslmode=",
    "sslmode",
    "sslmode=Require",
    "sslmode=VERIFY-FULL",
    "sslmode=%20verify-full",
    "sslmode=true",
    "sslmode=prefer",
    "sslmode=allow",
    "sslmode=verify-full&sslmode=disable",
    "sslmode=disable&sslmode=verify-full",
    "sslmode=verify-full&sslmode=verify-full",
    "SSLMODE=verify-full",
    "sslMode=verify-full",
    "ssl=1",
    "ssl=TRUE",
    "ssl=true&sslmode=disable",
    "ssl=false&sslmode=verify-full",
    "ssl=false&sslrootcert=ca.pem",
    "channel_binding=require",
    "channel_binding=require&sslmode=disable",
    "channel_binding=yes&sslmode=require",
    "ssl=0",
    "uselibpqcompat=true&sslmode=require",
    "sslmode=disable&sslrootcert=ca.pem",
    "sslmode=disable&sslcert=c.pem&sslkey=c.key",
    "sslmode=no-verify&sslrootcert=ca.pem",
    "sslmode=disable&sslnegotiation=direct",
    "sslnegotiation=direct",
    "sslnegotiation=Direct&sslmode=require",
    "sslnegotiation=&sslmode=require",
    "sslrootcert=",
    "sslrootcert=&sslmode=require",
    "sslcert=c.pem&sslmode=require",
    "sslkey=c.key",
    "sslrootcert=a.pem&sslrootcert=b.pem",
    "sslmode=require&sslrootcert=/nowhere/ca.pem",
    "sslmode=require&sslrootcert=/tmp",
  ])("?%s", async (query) => {
    const { port, received } = await sniff();
    for (const strategy of strategies) {
      const error = await refusalOf(`postgres://u:${password}@127.0.0.1:${port}/d?strategy=${strategy}&${query}`);
      expect(error).toBeInstanceOf(LockConfigError);
      expect(error.message).not.toContain(password);
    }
    expect(received()).toHaveLength(0);
  });

  test("a file with the wrong contents, naming the parameter and the file", async () => {
    const folder = mkdtempSync(join(tmpdir(), "dlock-sql-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const { port, received } = await sniff();
    const authority = await CertificateAuthority.create();
    const { cert, key } = await authority.issue();
    const file = (name: string, content: string | Buffer) => {
      writeFileSync(join(folder, name), content);
      return `${name.split(".")[0]}=${encodeURIComponent(join(folder, name))}`;
    };
    const [ca, mine, secret] = [
      file("sslrootcert.pem", authority.ca),
      file("sslcert.pem", cert),
      file("sslkey.pem", key),
    ];
    const damaged = authority.ca.replace(/\n.{10}/, "\n!!!!!!!!!!");
    for (const [name, query] of [
      ["sslrootcert.empty", file("sslrootcert.empty", "")],
      ["sslrootcert.der", file("sslrootcert.der", Buffer.from(cert.replace(/-----.*?-----|\s/g, ""), "base64"))],
      ["sslrootcert.key", file("sslrootcert.key", key)],
      ["sslrootcert.damaged", file("sslrootcert.damaged", damaged)],
      ["sslcert.text", `${ca}&${file("sslcert.text", "hello")}&${secret}`],
      ["sslkey.text", `${ca}&${mine}&${file("sslkey.text", "hello")}`],
      ["sslkey.other", `${ca}&${mine}&${file("sslkey.other", (await authority.issue()).key)}`],
    ] as const) {
      const error = await refusalOf(`postgres://u:${password}@127.0.0.1:${port}/d?${query}`);
      expect(error).toMatchObject({ code: "LOCK_CONFIG", message: expect.stringContaining(join(folder, name)) });
      // Of a pair that does not match, either may be the wrong one.
      expect((error as LockConfigError).field).toBe(name === "sslkey.other" ? "sslrootcert" : name.split(".")[0]);
      expect(error.message).not.toContain("tls: { ca }");
    }
    expect(received()).toHaveLength(0);
  });

  test.each(["prefer", "allow", "on", "Require", "1"])("PGSSLMODE=%s, when the URL sets no mode", async (mode) => {
    setEnvironment("PGSSLMODE", mode);
    const { port, received } = await sniff();
    const error = await refusalOf(`postgres://u:${password}@127.0.0.1:${port}/d`);
    expect(error).toMatchObject({ code: "LOCK_CONFIG", field: expect.stringContaining("PGSSLMODE") as string });
    expect(received()).toHaveLength(0);
  });

  test("two hosts", async () => {
    const error = await refusalOf("postgres://u:p@127.0.0.1,127.0.0.2/d?sslmode=verify-full");
    expect(error).toBeInstanceOf(LockConfigError);
    expect(error.message).toContain("one host");
  });
});

const answersToTls = ["N", "S", "E", "SS", `S${"R\0\0\0\u0008\0\0\0\u0003"}`, "H"];
const waysToAskForTls: readonly (readonly [string, object])[] = [
  ["?sslmode=require", {}],
  ["?sslmode=verify-full", {}],
  ["?sslmode=no-verify", {}],
  ["?sslmode=verify-full&sslnegotiation=direct", {}],
  ["", { tls: {} }],
  ["", { tls: { rejectUnauthorized: false } }],
];

describe.each(answersToTls.map((answer, place) => [answer, place] as const))(
  "the password is not sent before the TLS handshake, whatever the server replies: %j",
  (answer, place) => {
    // Each reply is paired with two configurations, and each configuration with two replies.
    const ways = waysToAskForTls.filter((_, way) => (way + place) % 3 === 0);
    test.each(ways)("postgres://…%s %j", async (query, beside) => {
      setEnvironment("PGSSLMODE", "disable");
      setEnvironment("PGSSLNEGOTIATION", "postgres");
      const { port, received } = await sniff(answer);
      const url = `postgres://u:${password}@127.0.0.1:${port}/d${query}`;
      const tryConnecting = async (strategy: (typeof strategies)[number]) => {
        await using locks = await createLocks({ url, ...beside, strategy }, { backendTimeout: 300 });
        const error = await locks.tryAcquire("k").catch((failure: unknown) => failure);
        expect((error as LockError).code).toMatch(/^LOCK_(?:CONFIG|BACKEND)$/);
      };
      // On a busy machine, the call may time out before anything was sent.
      while (received().length === 0) await Promise.all(strategies.map(tryConnecting));
      expect(received().includes(password)).toBe(false);
      // The user name, which is in the startup message, must not be sent either.
      expect(received().includes("user")).toBe(false);
    });
  },
);

test("sslmode=disable overrides the environment", async () => {
  setEnvironment("PGSSLMODE", "verify-full");
  const { port, received } = await sniff();
  await using locks = await createLocks(`postgres://u:${password}@127.0.0.1:${port}/d?sslmode=disable`);
  await locks.tryAcquire("k", { backendTimeout: 300 }).catch(() => {});
  await locks.close();
  expect(received().includes(password)).toBe(true);
});

describe("the tls option together with a URL", () => {
  const url = "postgres://u:p@127.0.0.1:1/d";
  test.each<readonly [string, unknown]>([
    [url, true],
    [url, "verify-full"],
    [url, null],
    [url, []],
    [url, { rejectUnauthorised: false }],
    [url, { rejectUnauthorized: "false" }],
    [url, { rejectUnauthorized: 0 }],
    [url, { servername: 1 }],
    [url, { checkServerIdentity: false }],
    [url, { host: "elsewhere" }],
    [`${url}?sslmode=verify-full`, {}],
    [`${url}?sslmode=disable`, {}],
    [`${url}?sslrootcert=ca.pem`, {}],
    ["sqlite:./never.db", {}],
  ])("%s %j is refused", async (place, tls) => {
    const error = await refusalOf({ url: place, tls });
    expect(error).toBeInstanceOf(LockConfigError);
    expect((error as LockConfigError).field).toMatch(/tls/);
    if (place.startsWith("postgres")) {
      expect(() => sqlProvider({ url: place, tls: tls as object })).toThrow(LockConfigError);
    }
  });

  test("and together with the application's knex", () => {
    const options = { tls: {} } as object;
    expect(() => sqlProvider(application("postgres://u:p@127.0.0.1:1/d"), options)).toThrow(LockConfigError);
  });

  test("a key that cannot be used is not shown", async () => {
    const { key } = await (await CertificateAuthority.create()).issue();
    const broken = key.replace(/.{40}\n/, "hunter2\n");
    const error = await refusalOf({
      url,
      tls: { cert: "-----BEGIN CERTIFICATE-----\nMII\n-----END CERTIFICATE-----", key: broken },
    });
    expect(error).toBeInstanceOf(LockConfigError);
    expect(`${error.message} ${JSON.stringify(error)} ${String(error.cause)}`).not.toMatch(/hunter2|MI[GI]/);
  });
});

describe.runIf(isSelected("postgres"))("a server with TLS", () => {
  const folder = mkdtempSync(join(tmpdir(), "dlock-sql-"));
  afterAll(() => rmSync(folder, { recursive: true }));
  let authority: CertificateAuthority;
  let ca: string;
  let verified: string;
  let good: Awaited<ReturnType<typeof start>>;
  beforeAll(async () => {
    authority = await CertificateAuthority.create();
    ca = file("ca.pem", authority.ca);
    verified = `sslmode=verify-full&sslrootcert=${encodeURIComponent(ca)}`;
    good = await start(await authority.issue(), {}, () => {});
  });
  afterAll(() => good.database.stop());

  const file = (name: string, text: string) => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };

  async function start(
    certificate: Certificate | undefined,
    options: Parameters<typeof postgresTls>[2] = {},
    after: (work: () => Promise<void>) => void = onTestFinished,
  ) {
    const { config, files } = postgresTls(authority, certificate, options);
    const database = await startPostgres(config, { files });
    after(() => database.stop());
    return { database, url: await addPostgresUser(database) };
  }

  describe.each(strategies)("is used by %s", (strategy) => {
    test("verified, by the URL", () => works({ url: `${good.url}?${verified}`, strategy }));
    test("verified, without sslmode", () =>
      works({ url: `${good.url}?sslrootcert=${encodeURIComponent(ca)}`, strategy }));
    test("sslmode=require with its authority", () =>
      works({ url: `${good.url}?sslmode=require&sslrootcert=${encodeURIComponent(ca)}`, strategy }));
    test("unverified, when the URL requests that", () => works({ url: `${good.url}?sslmode=no-verify`, strategy }));
    test("verified, by tls", () => works({ url: good.url, tls: { ca: authority.ca }, strategy }));
    test("unverified, by tls", () => works({ url: good.url, tls: { rejectUnauthorized: false }, strategy }));
  });

  test("PGSSLMODE cannot disable TLS, and enables it when the URL sets no mode", async () => {
    setEnvironment("PGSSLMODE", "disable");
    await works({ url: `${good.url}?${verified}` });
    await works({ url: good.url, tls: { ca: authority.ca } });
    setEnvironment("PGSSLMODE", "no-verify");
    await works({ url: good.url });
    setEnvironment("PGSSLMODE", "require");
    await refuses({ url: good.url }, "sslrootcert=");
  });

  test.each(["require", "verify-ca", "verify-full"])(
    "sslmode=%s with a private authority: the remedies are named",
    (mode) => refuses({ url: `${good.url}?sslmode=${mode}` }, "sslrootcert=", "sslmode=no-verify"),
  );

  test("the wrong certificate authority", async () => {
    await refuses({ url: good.url, tls: { ca: (await CertificateAuthority.create()).ca } }, /tls: { ca }/);
  });

  test("a certificate for another host", async () => {
    const { url } = await start(await authority.issue({ hosts: ["db.internal"], name: "db.internal" }));
    const named = url.replace("127.0.0.1", "localhost");
    for (const place of [url, named]) {
      await refuses({ url: `${place}?${verified}` }, /is not (?:in the )?cert/, /servername/);
      await refuses({ url: `${place}?${verified.replace("full", "ca")}` }, /is not (?:in the )?cert/);
      await refuses({ url: place, tls: { ca: authority.ca } }, /is not (?:in the )?cert/);
      await works({ url: place, tls: { ca: authority.ca, servername: "db.internal" } });
      await works({ url: `${place}?sslmode=no-verify` });
    }
  });

  test("a certificate that is not for servers", async () => {
    const { url } = await start(await authority.issue({ purpose: "client" }));
    await refuses({ url, tls: { ca: authority.ca } }, "purpose", "serverAuth");
  });

  test.each(oddIdentityChecks)(
    "a checkServerIdentity that %s rejects the server without crashing the process",
    async (_, checkServerIdentity, said) => {
      const locks = await createLocks({ url: good.url, tls: { ca: authority.ca, checkServerIdentity } });
      onTestFinished(() => locks.close());
      await expect(locks.tryAcquire("k")).rejects.toThrow(said);
    },
  );

  test("a checkServerIdentity that is undefined leaves the check to Node", async () => {
    await works({ url: good.url, tls: { ca: authority.ca, checkServerIdentity: undefined } });
  });

  test("a server that requires a client certificate", async () => {
    const { url } = await start(await authority.issue(), { clientCert: true });
    const mine = await authority.issue({ name: "app" });
    const [cert, key] = [file("client.pem", mine.cert), file("client.key", mine.key)];
    await refuses({ url: `${url}?${verified}` }, "sslcert=", "tls: { cert, key }");
    await refuses({ url, tls: { ca: authority.ca } }, "sslcert=");
    await works({ url: `${url}?${verified}&sslcert=${encodeURIComponent(cert)}&sslkey=${encodeURIComponent(key)}` });
    await works({ url, tls: { ca: authority.ca, ...mine } });
    const stranger = await (await CertificateAuthority.create()).issue({ name: "app" });
    await refuses({ url, tls: { ca: authority.ca, ...stranger } }, "sslcert=");
    let shown = stranger;
    const tls = { ca: authority.ca, cert: () => shown.cert, key: async () => shown.key };
    const locks = await createLocks({ url, tls });
    onTestFinished(() => locks.close());
    await expect(locks.tryAcquire(newKey())).rejects.toThrow("sslcert=");
    shown = mine;
    expect(await locks.withLock(newKey(), async () => "works")).toBe("works");
  });

  test("a key that does not match the certificate", async () => {
    const [one, other] = [await authority.issue(), await authority.issue()];
    const error = await refusalOf({ url: good.url, tls: { ca: authority.ca, cert: one.cert, key: other.key } });
    expect(error).toMatchObject({ code: "LOCK_CONFIG", message: expect.stringContaining("key values mismatch") });
  });

  test("replacing the key before its certificate is a transient error if both worked before", async () => {
    const [one, other] = [await authority.issue(), await authority.issue()];
    const [cert, key] = [file("renewed.pem", one.cert), file("renewed.key", one.key)];
    const locks = await createLocks({
      url: `${good.url}?${verified}&sslcert=${encodeURIComponent(cert)}&sslkey=${encodeURIComponent(key)}`,
      // A connection for each lock.
      strategy: "for-update",
    });
    onTestFinished(() => locks.close());
    const held = await locks.acquire(newKey());
    file("renewed.key", other.key);
    await expect(locks.tryAcquire(newKey())).rejects.toMatchObject({ code: "LOCK_BACKEND", retryable: true });
    const waiting = locks.acquire(newKey());
    file("renewed.pem", other.cert);
    expect(await (await waiting).release()).toBe(true);
    expect(await held.release()).toBe(true);
  });

  test("a wrong password, user or database, over TLS", async () => {
    const wrong = (change: (url: URL) => void) => {
      const url = new URL(`${good.url}?${verified}`);
      change(url);
      return { url: url.href };
    };
    await refuses(
      wrong((url) => (url.password = "no")),
      "password authentication failed",
    );
    await refuses(
      wrong((url) => (url.password = "")),
      "password",
    );
    await refuses(
      wrong((url) => (url.username = "nobody")),
      "password authentication failed",
    );
    await refuses(
      wrong((url) => (url.pathname = "/nope")),
      'database "nope" does not exist',
    );
  });

  test("the application's knex keeps its own settings, including a key and a certificate", async () => {
    const { url } = await start(await authority.issue(), { clientCert: true });
    const mine = await authority.issue({ name: "app" });
    const { hostname, port, username, password: secret } = new URL(url);
    const connection = { host: hostname, port: Number(port), user: username, password: secret, database: "postgres" };
    const knex = application(url, { connection: { ...connection, ssl: { ca: authority.ca, ...mine } } });
    for (const strategy of strategies) {
      const provider = sqlProvider(knex, { strategy });
      await provider.connect();
      await provider.close();
    }
  });

  test("holders under each strategy survive an expired certificate, and the error names the cause", async () => {
    const validFor = 10_000;
    const issued = performance.now();
    const { url, database } = await start(await authority.issue({ validFor }));
    const holders = await Promise.all(
      strategies.map(async (strategy) => {
        const locks = await createLocks({ url: `${url}?${verified}`, strategy }, { ttl: 3_000 });
        onTestFinished(() => locks.close());
        const lock = await locks.acquire(strategy);
        const waiter = locks.acquire(strategy, { backendTimeout: 8_000 }).catch((error: unknown) => error);
        return { locks, lock, waiter };
      }),
    );
    await sleep(issued + validFor + 1_000 - performance.now());
    await database.server.restart({ keepData: true });
    for (const { locks, lock, waiter } of holders) {
      expect(await waiter).toMatchObject({ code: expect.stringMatching(/^LOCK_(?:CONFIG|BACKEND)$/) as string });
      const error = await locks.tryAcquire("other").catch((failure: unknown) => failure);
      expect((error as LockError).message).toContain("expired");
      await until(() => lock.signal.aborted, 5_000);
    }
  });
});

describe.runIf(isSelected("postgres"))("a cancel request", () => {
  let database: StartedDatabase;
  let url: string;
  beforeAll(async () => {
    const authority = await CertificateAuthority.create();
    const { config, files } = postgresTls(authority, await authority.issue());
    database = await startPostgres(config, { files });
    url = await addPostgresUser(database);
  });
  afterAll(() => database.stop());

  test.each(["sslmode=no-verify", "sslmode=no-verify&sslnegotiation=postgres"])(
    "goes over TLS and arrives: %s",
    async (query) => {
      const received: Buffer[] = [];
      const relay = createServer((client) => {
        const server = new (client.constructor as new () => Socket)();
        server.connect(database.port, database.host);
        client.on("error", () => {}).on("close", () => server.destroy());
        server.on("error", () => {}).on("close", () => client.destroy());
        client.once("data", (first: Buffer) => received.push(first));
        client.on("data", (data: Buffer) => void (data.length === 16 && received.push(data)));
        client.pipe(server);
        server.pipe(client);
      });
      await new Promise<void>((resolve) => relay.listen(0, "127.0.0.1", resolve));
      onTestFinished(() => void relay.close());
      const through = new URL(url);
      through.port = String((relay.address() as { readonly port: number }).port);
      const locks = await createLocks(`${through.href}?strategy=advisory&${query}`);
      onTestFinished(() => locks.close());
      const lock = await locks.acquire("k");
      const giveUp = new AbortController();
      const waiter = locks.acquire("k", { signal: giveUp.signal }).catch((error: unknown) => error);
      await until(async () => (await database.sessions()).some(({ waits }) => waits));
      giveUp.abort();
      await waiter;
      await until(async () => !(await database.sessions()).some(({ waits }) => waits));
      // The server stops waiting before it reports that.
      await until(async () => (await database.server.log()).includes("canceling statement due to user request"));
      await lock.release();
      const sslRequest = "0000000804d2162f";
      expect(received.map((data) => data.subarray(0, 8).toString("hex"))).toEqual(received.map(() => sslRequest));
      expect(received.length).toBeGreaterThan(2);
    },
  );
});
