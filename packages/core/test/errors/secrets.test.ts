import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inspect } from "node:util";
import { createLocks, LockConfigError } from "@dlock/core";
import { asLockError } from "@dlock/core/adapter";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { everyView, failureOf, secrets } from "./secrets.js";

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "dlock-hidden-"));
  vi.stubEnv("DLOCK_URL", "");
  vi.stubEnv("DLOCK_CONFIG", "");
});
afterEach(async () => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
  await rm(folder, { recursive: true });
});

/** Invalid URLs, mostly with a misspelled scheme, that have the secret in various places. */
const urls: readonly ((secret: string) => string)[] = [
  (secret) => `redsi://me:${secret}@host/1`,
  (secret) => `redsi://:${secret}@host`,
  (secret) => `redsi://${secret}@host`,
  (secret) => `redsi://me:${secret}`,
  (secret) => `redsi://:${secret}/db`,
  (secret) => `redsi:me:${secret}`,
  (secret) => `redsi:/me:${secret}@host`,
  (secret) => `redsi:${secret}`,
  (secret) => `//me:${secret}`,
  (secret) => `me:${secret}@host`,
  (secret) => `:${secret}@host`,
  ...["auth", "pw", "pwd", "password", "apikey", "api_key", "token", "sslkey", "ssl", "anything"].map(
    (name) => (secret: string) => `redsi://host?${name}=${secret}`,
  ),
  (secret) => `redsi://a,me:${secret}@b,c/x?tls=true`,
  (secret) => `redsi://host#${secret}`,
  (secret) => `redsi://me%3A${encodeURIComponent(secret)}%40host/1`,
  (secret) => `redsi://me%253A${encodeURIComponent(encodeURIComponent(secret))}%2540host`,
  (secret) => `redsi%3A%2F%2Fme%3A${encodeURIComponent(secret)}%40host`,
];
/** The places in which a URL can reach `createLocks`. */
const configurations: readonly ((url: string) => unknown)[] = [
  (url) => url,
  (url) => ({ href: url }),
  (url) => ({ url }),
  (url) => [url, url],
  (url) => () => url,
  (url) => ({ url, quorum: [url] }),
  (url) => ({ quorum: [url, url] }),
  (url) => ({ quorum: [url, url, url] }),
  (url) => ({ migrate: { from: url, to: url } }),
  (url) => ({ backends: url }),
  (url) => ({ backends: { a: url } }),
  (url) => ({ backends: { a: { url } } }),
  (url) => ({ backends: { [url]: "memory:" } }),
  (url) => ({ backends: { a: "memory:" }, default: url }),
  (url) => ({ backends: { a: "memory:" }, [url]: 1 }),
  (url) => ({ backends: { a: "memory:" }, routes: { x: url } }),
  (url) => ({ backends: { a: { quorum: ["memory:", "memory:", { url }] } } }),
  (url) => ({ backends: { a: { migrate: { from: "memory:", to: url } } } }),
  (url) => ({ backends: { a: { url: "memory:", [url]: true } } }),
  (url) => ({ backends: { a: { url: "memory:", adapter: url } } }),
  (url) => ({ backends: { a: { url: "memory:", require: { exclusion: url } } } }),
  (url) => ({ url: Buffer.from(url) }),
];

/** Every URL is tested in every configuration, but to save time only with one secret in this many. */
const sampleStep = 4;

describe("a configuration error shows no secret", () => {
  test.each(secrets)("that is %j, wherever it appears in a URL or a configuration", async (secret, forbidden) => {
    const secretIndex = secrets.findIndex(([each]) => each === secret);
    for (const [urlIndex, url] of urls.entries()) {
      const sample = configurations.filter((_, index) => (secretIndex + urlIndex + index) % sampleStep === 0);
      for (const written of [url(secret), url(encodeURIComponent(secret))]) {
        for (const configure of sample) {
          const error = await failureOf(() => createLocks(configure(written) as string));
          expect(everyView(error), `${inspect(configure(written))}`).not.toContain(forbidden);
        }
      }
    }
  });

  test.each(secrets)("that is %j, in an option by any name or kind", async (secret, forbidden) => {
    const values = [secret, Buffer.from(secret), [secret], { deep: { er: secret } }, () => secret, new String(secret)];
    for (const name of ["password", "sentinelPassword", "pfx", "passphrase", "tls.key", "ssl.key", "auth", "apiKey"]) {
      for (const value of values) {
        const error = new LockConfigError(name, value, "something else");
        expect(everyView(error.within("backends.a").within("file.json: "))).not.toContain(forbidden);
      }
    }
    for (const value of values.slice(1)) {
      expect(everyView(new LockConfigError("x", value, "y"))).not.toContain(forbidden);
    }
    const unknown = { url: "memory:", [secret]: "x", tls: { key: secret, passphrase: secret } };
    expect(everyView(await failureOf(() => createLocks(unknown)))).not.toContain(forbidden);
  });

  test.each([
    "redis-cli -a hunter2",
    "redis-cli -h cache -p 6379 -a 'pa@ss hunter2' --tls",
    "$ /usr/bin/valkey-cli --user me --pass pa:hunter2",
    "mysql -u me -phunter2 shop",
    "mysql shop -u me -phunter2",
    "mongosh mongodb://db:27017 -u me -p hunter2",
    "redsi://me:pa@hunter2?x@host",
    "redsi://me:pa@hunter2/hunter2#x@host",
  ])("in %j", async (text) => {
    for (const configure of configurations) {
      expect(everyView(await failureOf(() => createLocks(configure(text) as string)))).not.toContain("hunter2");
    }
  });

  test("in DLOCK_URL, in DLOCK_CONFIG and in a file", async () => {
    for (const [secret, forbidden] of secrets) {
      for (const url of urls) {
        vi.stubEnv("DLOCK_URL", url(secret));
        expect(everyView(await failureOf(() => createLocks()))).not.toContain(forbidden);
        vi.stubEnv("DLOCK_URL", "");
        vi.stubEnv("DLOCK_CONFIG", url(secret));
        expect(everyView(await failureOf(() => createLocks()))).not.toContain(forbidden);
        const file = join(folder, "locks.json");
        await writeFile(file, JSON.stringify({ backends: { a: url(secret) } }));
        expect(everyView(await failureOf(() => createLocks(file)))).not.toContain(forbidden);
        await writeFile(file, `{ "backends": { "a": "${url(secret)}" } }}`);
        expect(everyView(await failureOf(() => createLocks(file)))).not.toContain(forbidden);
      }
    }
  });

  test("in a default of a variable, or around one", async () => {
    vi.stubEnv("UNSET", undefined);
    for (const text of ["${UNSET:-hunter2", "${UNSET-hunter2}", "redis://u:pa${hunter2@host", "${UNSET?hunter2}"]) {
      const error = await failureOf(() => createLocks({ backends: { a: text } }));
      expect(everyView(error).replaceAll("${hunter2…", "")).not.toContain("hunter2");
    }
  });
});

describe("an error hides a secret", () => {
  test("in the source of a function", async () => {
    const where: unknown = () => "redis://:hunter2@host";
    expect(everyView(await failureOf(() => createLocks(where as string)))).not.toContain("hunter2");
    expect(new LockConfigError("emit", where, "another").value).toBe("a function");
  });

  test("in the path of the field", async () => {
    const routes = { "redis://me:hunter2@host": "b" };
    const error = await failureOf(() => createLocks({ backends: { a: "memory:" }, routes }));
    expect(error).toMatchObject({ field: expect.stringContaining("…@host") as string, value: "b" });
    expect(everyView(error)).not.toContain("hunter2");
  });

  test("that is a private key without its header and footer", () => {
    // Any odd factor scatters the bytes, so that their base64 looks like a real key.
    const key = Buffer.from(Array.from({ length: 200 }, (_, index) => (index * 89) % 256)).toString("base64");
    for (const text of [key, encodeURIComponent(key)]) {
      expect(everyView(asLockError(new Error(`ENAMETOOLONG: open '${text}'`)))).not.toContain(text.slice(0, 20));
    }
  });
});

test("locks do not reveal the configuration that they were opened with", async () => {
  await using locks = await createLocks({ backends: { a: "memory:hunter2" } });
  expect(inspect(locks, { depth: 10, showHidden: true })).not.toContain("hunter2");
  expect(JSON.stringify(locks)).not.toContain("hunter2");
});
