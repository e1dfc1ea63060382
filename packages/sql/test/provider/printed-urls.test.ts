import { chmodSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createServer } from "node:tls";
import { createLocks, LockConfigError } from "@dlock/core";
import {
  addMysqlUser,
  addPostgresUser,
  CertificateAuthority,
  type Database,
  isSelected,
  mysqlTls,
  postgresTls,
  startMariadb,
  startPostgres,
} from "@dlock/testbed";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { newKey, newTable } from "../helpers/server.js";

const folder = mkdtempSync(join(tmpdir(), "dlock-sql-"));
afterAll(() => rmSync(folder, { recursive: true }));
const authority = await CertificateAuthority.create();
const certificate = await authority.issue();
writeFileSync(join(folder, "ca.pem"), authority.ca);
const ca = `sslrootcert=${encodeURIComponent(join(folder, "ca.pem"))}`;
const binding = "channel_binding=require";

async function works(where: string | { readonly url: string; readonly tls: object }): Promise<void> {
  const locks = await createLocks(where);
  onTestFinished(() => locks.close());
  expect(await locks.withLock(newKey(), async () => "works")).toBe("works");
}

async function refusalOf(where: string): Promise<LockConfigError> {
  const locks = await createLocks(where);
  onTestFinished(() => locks.close());
  const error: unknown = await locks.tryAcquire("k").catch((reason: unknown) => reason);
  expect(error).toBeInstanceOf(LockConfigError);
  return error as LockConfigError;
}

describe.runIf(isSelected("postgres"))("PostgreSQL, with URLs from hosting providers,", () => {
  let database: Database;
  let url: string;
  beforeAll(async () => {
    const { config, files } = postgresTls(authority, certificate);
    const rules =
      "local all all scram-sha-256\nhost all postgres all password\nhostssl all clear all password\nhostssl all all all scram-sha-256\n";
    chmodSync(folder, 0o777);
    const more = { ...config, unix_socket_directories: folder };
    database = await startPostgres(more, { files: { ...files, "hba.conf": rules } });
    url = await addPostgresUser(database);
  });
  afterAll(() => database.stop());

  test.each([
    ["Neon", `sslmode=require&${binding}&${ca}`],
    ["Neon, for Prisma", `connect_timeout=15&sslmode=require&pgbouncer=true&${ca}`],
    ["Supabase, for Prisma", `pgbouncer=true&connection_limit=1&pool_timeout=20&sslmode=require&${ca}`],
    ["Amazon RDS", `sslmode=verify-full&${ca}`],
    ["Azure", `sslmode=require&application_name=shop&${ca}`],
    ["Heroku", "sslmode=no-verify"],
    ["Heroku, for Java", `ssl=true&sslmode=require&${ca}`],
    ["a URL of old", `ssl=true&${ca}`],
    ["Neon, for old clients", `sslmode=require&options=-c%20search_path%3Dpublic&${ca}`],
    ["Prisma", `sslmode=require&sslaccept=strict&${ca}`],
    ["Vercel, for Supabase", `sslmode=require&workaround=supabase-pooler.vercel&${ca}`],
    ["who would bind and need not", `sslmode=verify-full&channel_binding=prefer&${ca}`],
  ])("takes the URL of %s", async (_, query) => works(`${url}?${query}`));

  test("accepts a CA next to a URL that only requires TLS", async () => {
    for (const query of ["sslmode=require", "ssl=true", `sslmode=require&${binding}`]) {
      await works({ url: `${url}?${query}`, tls: { ca: authority.ca } });
    }
    await expect(createLocks({ url: `${url}?sslmode=verify-full`, tls: { ca: authority.ca } })).rejects.toThrow("tls");
  });

  describe("with sslaccept=strict", () => {
    function setMode(mode: string | undefined): void {
      vi.stubEnv("PGSSLMODE", mode);
      onTestFinished(() => void vi.unstubAllEnvs());
    }

    test.each([undefined, "", "disable"])("verifies the server if PGSSLMODE is %j", async (mode) => {
      setMode(mode);
      expect((await refusalOf(`${url}?sslaccept=strict`)).message).toContain("a certificate of an unknown authority");
    });

    test("leaves the choice to any other TLS setting", async () => {
      setMode(undefined);
      for (const query of ["sslmode=no-verify", ca]) await works(`${url}?sslaccept=strict&${query}`);
      await works({ url: `${url}?sslaccept=strict`, tls: { ca: authority.ca } });
      for (const query of ["sslmode=disable", "ssl=false"]) {
        expect((await refusalOf(`${url}?sslaccept=strict&${query}`)).message).toContain("no encryption");
      }
      setMode("no-verify");
      await works(`${url}?sslaccept=strict`);
    });

    test("uses no TLS on a Unix socket", async () => {
      setMode(undefined);
      const { username, password, pathname, port } = new URL(url);
      const [login, socket] = [`postgres://${username}:${password}@`, encodeURIComponent(folder)];
      await works(`${login}localhost:${port}${pathname}?sslaccept=strict&host=${socket}`);
      const inHost = `${login}${socket}:${port}${pathname}`;
      await works(`${inHost}?sslaccept=strict`);
    });
  });

  test("accepts libpq's keyword for the system's certificate authorities", async () => {
    // There is no such keyword for a private CA.
    const error = await refusalOf(`${url}?sslmode=verify-full&sslrootcert=system`);
    expect(error.message).toContain("a certificate of an unknown authority");
  });

  test("accepts a socket without a host, as Google Cloud uses it", async () => {
    const { username, password, pathname, port } = new URL(url);
    symlinkSync(join(folder, `.s.PGSQL.${port}`), join(folder, ".s.PGSQL.5432"));
    await works(`postgres://${username}:${password}@${pathname}?host=${encodeURIComponent(folder)}`);
  });

  test("suggests a replacement for parameters that mean something else", async () => {
    for (const [query, remedy] of [
      ["uselibpqcompat=true&sslmode=require", "sslmode=no-verify"],
      ["target_session_attrs=read-write", "the host of the primary"],
      ["sslmode=prefer", "verify-full, require or no-verify"],
      ["connect_timeout=soon", "a whole number of seconds"],
    ] as const) {
      await expect(createLocks(`${url}?${query}`)).rejects.toThrow(remedy);
    }
  });

  test("is rejected if channel binding is required but not possible", async () => {
    const clear = await addPostgresUser(database, "clear");
    // The other table does not belong to this role.
    const own = `table=${newTable()}&sslmode=require&${ca}`;
    await works(`${clear}?${own}&channel_binding=prefer`);
    const error = await refusalOf(`${clear}?${own}&channel_binding=require`);
    expect(error.field).toBe("channel_binding");
  });
});

test("never sends a cleartext password when channel binding is required", async () => {
  let received = "";
  const server = createServer({ ...certificate, ALPNProtocols: ["postgresql"] }, (socket) => {
    socket.on("error", () => {});
    socket.on("data", (data) => {
      received += data.toString("latin1");
      socket.write(Buffer.from([82, 0, 0, 0, 8, 0, 0, 0, 3]));
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const url = `postgres://u5er:hunter2@127.0.0.1:${port}/d?sslmode=require&sslnegotiation=direct&${ca}`;
  const error = await refusalOf(`${url}&channel_binding=require`);
  expect(error.field).toBe("channel_binding");
  expect(received).toContain("u5er");
  expect(received).not.toContain("hunter2");
});

describe.runIf(isSelected("mariadb"))("MariaDB, with URLs from hosting providers,", () => {
  test("accepts URLs that request TLS, and verifies the server", async () => {
    const { config, files } = mysqlTls(authority, certificate);
    const database = await startMariadb(config, { files });
    onTestFinished(() => database.stop());
    const url = await addMysqlUser(database, "SSL");
    for (const query of [
      "ssl-mode=REQUIRED",
      "ssl-mode=required",
      "sslmode=require",
      "ssl_mode=REQUIRED",
      "ssl=true",
    ]) {
      await works({ url: `${url}?${query}`, tls: { ca: authority.ca } });
    }
    for (const query of [
      "ssl-mode=REQUIRED",
      "sslMode=VERIFY_IDENTITY",
      "sslmode=verify-full",
      "ssl=true",
      "sslaccept=strict",
    ]) {
      expect((await refusalOf(`${url}?${query}`)).message).toContain("a certificate of an unknown authority");
    }
  });
});
