import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CertificateAuthority, startMongoDB } from "@dlock/testbed";
import { name, sleep } from "@dlock/testbed/kit";
import { afterAll, expect, test } from "vitest";
import { clientFor, locksFor, providerFor } from "./support.js";

const folder = mkdtempSync(join(tmpdir(), "dlock-certificates-"));
chmodSync(folder, 0o755);

function save(file: string, { cert, key = "" }: { cert: string; key?: string }): string {
  writeFileSync(join(folder, file), cert + key);
  return join(folder, file);
}

const [authority, stranger] = await Promise.all([CertificateAuthority.create(), CertificateAuthority.create()]);
const ca = save("ca.pem", { cert: authority.ca });
const mongodb = await startMongoDB([
  "--tlsMode=preferTLS",
  `--tlsCAFile=${ca}`,
  `--tlsCertificateKeyFile=${save("server.pem", await authority.issue({ hosts: ["127.0.0.1"] }))}`,
]);
afterAll(async () => {
  await mongodb.stop();
  rmSync(folder, { recursive: true });
});

/** With this timeout, the driver itself would not give its reason before the call ends. */
const tlsUrl = `${mongodb.url}?tls=true&serverSelectionTimeoutMS=60000`;

test.each([
  { mistake: "an unknown authority", url: tlsUrl, message: /unknown authority.*Set tlsCAFile/ },
  { mistake: "another host", url: `${tlsUrl}&tlsCAFile=${ca}&servername=other`, message: /for another host/ },
])("a certificate of $mistake is a configuration error, also on the application's client", async ({ url, message }) => {
  for (const where of [{ url }, clientFor(url).client]) {
    const locks = await locksFor(providerFor(where));
    const expected = { code: "LOCK_CONFIG", message: expect.stringMatching(message) };
    await expect(locks.acquire(name())).rejects.toMatchObject(expected);
    await expect(locks.tryAcquire(name())).rejects.toMatchObject(expected);
  }
});

test("a missing certificate file is a configuration error", async () => {
  const locks = await locksFor(`${tlsUrl}&tlsCAFile=${join(folder, "missing.pem")}`);
  await expect(locks.acquire(name())).rejects.toMatchObject({ code: "LOCK_CONFIG", field: "tlsCAFile" });
});

test("the error for a missing or untrusted client certificate names the option", async () => {
  const untrusted = save("untrusted.pem", await stranger.issue());
  for (const option of ["", `&tlsCertificateKeyFile=${untrusted}`]) {
    const locks = await locksFor(`${tlsUrl}&tlsCAFile=${ca}${option}`);
    await expect(locks.tryAcquire(name())).rejects.toThrow("tlsCertificateKeyFile");
  }
});

test("after the client certificate has expired, calls and renewals reconnect with the renewed file", async () => {
  const link = await mongodb.link();
  const file = save("client.pem", await authority.issue({ name: "shop", validFor: 15_000 }));
  const expired = sleep(16_500);
  const locks = await locksFor(`${link.url}&tls=true&tlsCAFile=${ca}&tlsCertificateKeyFile=${file}`);
  const lock = await locks.acquire(name());
  save("client.pem", await authority.issue({ name: "shop" }));
  await expired;

  link.cut();
  link.heal();
  const renewed = new Promise((resolve) => locks.on("renewed", resolve));
  expect(await locks.withLock(name(), () => "ran")).toBe("ran");
  await renewed;
  expect(await lock.release()).toBe(true);
}, 90_000);
