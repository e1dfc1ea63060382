import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { createLocks } from "@dlock/core";
import { queryOf } from "@dlock/core/adapter";
import { CertificateAuthority } from "@dlock/testbed";
import { expect, onTestFinished, test } from "vitest";

const { ca } = await CertificateAuthority.create();
const { cert, key } = await (await CertificateAuthority.create()).issue();

/** Returns the error for invalid TLS settings, and the number of connections that dlock opened. */
async function refusalOf(entryAt: (host: string) => { readonly url: string; readonly tls?: object }) {
  let connections = 0;
  const server = createServer((socket) => {
    connections += 1;
    socket.on("error", () => {}).destroy();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const entry = entryAt(`u:Sn1ffMe@127.0.0.1:${(server.address() as AddressInfo).port}`);
  const asked = async (): Promise<unknown> => {
    const locks = await createLocks(entry, { backendTimeout: 500 });
    onTestFinished(() => locks.close());
    return locks.tryAcquire("k");
  };
  const error: unknown = await asked().catch((reason: unknown) => reason);
  return { error, connections };
}

test.each([
  "postgres://HOST/db?application_name=web?sslmode=verify-full",
  "postgres://HOST/db?application_name=web;sslmode=verify-full",
  "postgres://HOST/db?application_name=web#sslmode=verify-full",
  "postgres://HOST/db?schema=app?strategy=advisory",
  "postgres://HOST/db#sslmode=verify-full",
  "postgres://HOST/db#verify",
  "postgres://HOST/db&sslmode=require",
  "postgres://HOST/db;sslmode=require",
  "postgres://HOST/db,sslmode=require",
  "postgres://HOST/db sslmode=require",
  "mysql://HOST/db&ssl={}",
  "mysql://HOST/db;ssl={}",
  "mysql://HOST/db#ssl={}",
  "mysql://HOST/db&useSSL=true",
  "mariadb://HOST/db?schema=app?ssl={}",
  "redis://HOST?namespace=app:?tls=true",
  "redis://HOST?namespace=app:;tls=true",
  "redis://HOST?namespace=app:#tls=true",
  "redis://HOST/0&tls=true",
  "redis+sentinel://HOST/main&tls=true",
  "redis+sentinel://HOST/main#tls=true",
  "redis+cluster://HOST?namespace=app:?tls=true",
  "redis+quorum://HOST,b,c?namespace=app:?tls=true",
  "zookeeper://HOST/locks&tls=true",
  "zookeeper://HOST/locks;tls=true",
  "zookeeper://HOST/locks/tls=true",
  "zookeeper://HOST/locks&acl=creator",
  "zk://HOST/locks?order=fifo?tls=true",
])("a misplaced option is rejected before anything is sent: %s", async (url) => {
  const { error, connections } = await refusalOf((host) => ({ url: url.replace("HOST", host) }));
  expect(error).toMatchObject({ code: "LOCK_CONFIG", message: expect.stringContaining("%23") });
  expect(String(error)).not.toContain("Sn1ffMe");
  expect(connections).toBe(0);
});

test("a misplaced option does not become part of an SQLite file name", async () => {
  for (const url of [
    "sqlite:./never.db&table=t",
    "sqlite:./never.db;table=t",
    "sqlite:./never.db?table=t?driver=libsql",
  ]) {
    await expect(createLocks(url)).rejects.toMatchObject({ code: "LOCK_CONFIG" });
  }
});

test("queryOf rejects a misplaced option for third-party adapters too", () => {
  for (const query of ["a=b?tls=true", "a=b;tls=true", "a=b#ssl=1"]) {
    expect(() => queryOf(query)).toThrow(expect.objectContaining({ code: "LOCK_CONFIG" }));
  }
  expect(queryOf("a=b%3Ftls%3Dtrue")).toEqual({ a: "b?tls=true" });
});

test.each([
  "postgres://u:p&tls=a@h/db%26sslmode=x?application_name=a%3Fsslmode%3Drequire",
  "mysql://u:p;ssl=a@h/db%23x",
  "redis://u:p#w&x=1@h?namespace=a%3Btls%3Dtrue",
  "zookeeper://u:p&x=1@h/a%26tls=true",
  "sqlite:./a%23b=c.db",
])("percent-encoded text and passwords are taken literally: %s", async (url) => {
  await (await createLocks(url)).close();
});

const places = ["postgres://HOST/db", "mysql://HOST/db", "redis://HOST", "redis+cluster://HOST", "zookeeper://HOST"];
const der = Buffer.from(ca.replace(/-----.*?-----|\s/g, ""), "base64");

test.each<readonly [string, object, string]>([
  ["a path as ca", { ca: "/etc/ssl/ca.pem" }, "ca"],
  ["an empty ca", { ca: "" }, "ca"],
  ["no ca in a list", { ca: [] }, "ca"],
  ["a ca in binary form", { ca: der }, "ca"],
  ["a key as ca", { ca: key }, "ca"],
  ["one path among several ca", { ca: [ca, "/etc/ssl/ca.pem"] }, "ca"],
  ["a damaged ca", { ca: ca.replace(/\n.{10}/, "\n!!!!!!!!!!") }, "ca"],
  ["a path as cert", { ca, cert: "/etc/ssl/me.pem", key }, "cert"],
  ["a path as key", { ca, cert, key: "/etc/ssl/me.key" }, "key"],
])("%s is refused by its name, before anything is sent", async (_, tls, field) => {
  for (const place of places) {
    const { error, connections } = await refusalOf((host) => ({ url: place.replace("HOST", host), tls }));
    expect(error, place).toMatchObject({
      code: "LOCK_CONFIG",
      field: `tls.${field}`,
      message: expect.stringMatching(/PEM/),
    });
    expect(connections).toBe(0);
  }
});

test("the tls option cannot change the host", async () => {
  for (const place of places) {
    const { error, connections } = await refusalOf((host) => ({
      url: place.replace("HOST", host),
      tls: { host: "h" },
    }));
    expect(error, place).toMatchObject({ code: "LOCK_CONFIG", field: "tls", message: expect.stringContaining("host") });
    expect(connections).toBe(0);
  }
});
