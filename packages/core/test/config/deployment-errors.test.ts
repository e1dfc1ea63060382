import { generateKeyPairSync } from "node:crypto";
import { rootCertificates } from "node:tls";
import { createLocks } from "@dlock/core";
import { checkTls } from "@dlock/core/tls";
import { expect, test } from "vitest";

test.each([
  "redis://:hunter2@localhost:PORT",
  "redis://app:${file:/run/secret}@localhost:PORT/1",
  "redis+cluster://localhost:1,localhost:PORT",
  "postgres://app:hunter2@localhost:PORT/shop",
  "mysql://app:hunter2@localhost:PORT/shop",
  "mongodb://app:hunter2@localhost:PORT/shop",
  "zookeeper://localhost:PORT/shop",
])("the error for %s with the port variable of a Kubernetes Service names it", async (url) => {
  const refusal = createLocks(url.replace("PORT", "tcp://127.0.0.1:1"));
  await expect(refusal).rejects.toThrow(/a number as the port, not a tcp: address.*Kubernetes.*NAME_SERVICE_PORT/);
  await expect(refusal).rejects.not.toThrow("hunter2");
});

test.each([
  "unix:///run/redis.sock",
  "redis+unix://:hunter2@/run/redis.sock",
  "redis+socket:///run/redis.sock",
  "redis:///run/redis.sock",
  "/run/redis.sock",
])("the error for %s says how to use a Unix socket", async (url) => {
  for (const where of [url, { url }]) {
    const refusal = createLocks(where);
    await expect(refusal).rejects.toThrow(/Unix socket.*redisProvider\(client\)/);
    await expect(refusal).rejects.not.toThrow("hunter2");
  }
});

test.each(["\\n", " "])("the error for PEM text with %j for its line breaks names them", (separator) => {
  const key = generateKeyPairSync("ed25519").privateKey.export({ type: "pkcs8", format: "pem" }).toString();
  const [certificate = ""] = rootCertificates;
  for (const [name, text] of Object.entries({ ca: certificate, cert: certificate, key })) {
    expect(() => checkTls({ [name]: text.replaceAll("\n", separator) })).toThrow(
      new RegExp(`^tls.${name} .*line breaks are missing or written as \\\\n`),
    );
    expect(() => checkTls({ [name]: text.replaceAll("\n", "\r\n") })).not.toThrow();
  }
});

test("memory: accepts an empty password, but no other", async () => {
  await using locks = await createLocks({ url: "memory:", password: "" } as never);
  expect(await locks.withLock("k", () => "ran")).toBe("ran");
  await expect(createLocks({ url: "memory:", password: "secret" } as never)).rejects.toMatchObject({
    code: "LOCK_CONFIG",
  });
});
