import { execFile } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import {
  createLocks,
  LockBackendError,
  LockConfigError,
  LockLostError,
  LockTimeoutError,
  type ProviderNotice,
} from "@dlock/core";
import { asLockError } from "@dlock/core/adapter";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { faulty, useVirtualTime } from "../support.js";
import { body, everyView, failureOf, secrets } from "./secrets.js";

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

/** Messages of other software about errors. */
const templates: readonly ((secret: string) => string)[] = [
  (secret) => `cannot connect to redis://me:${encodeURIComponent(secret)}@host:6379/0: refused`,
  (secret) => `Invalid URL: postgres://:${encodeURIComponent(secret)}`,
  (secret) => `bad option ?x=1 in mysql://host/db?auth=${encodeURIComponent(secret)}`,
  (secret) => `Unknown SSL profile '${JSON.stringify({ key: secret })}'`,
  (secret) => `Unknown SSL profile '{"passphrase": ${JSON.stringify(secret)}`,
  (secret) => `host=db password=${encodeURIComponent(secret)} user=me`,
  (secret) => `no user in https://${encodeURIComponent(secret)}@host/x`,
  (secret) => `the password: ${encodeURIComponent(secret)}, is wrong`,
  (secret) => `ENOENT: no such file or directory, open '${secret.includes(body) ? secret : ""}'`,
  (secret) => `mistake in line 2\n1 | {\n2 |   ${encodeURIComponent(secret)} }\n  : ^\n3 | }`,
  (secret) => `invalid settings { apiKey: ${JSON.stringify(secret)} }`,
  (secret) => `invalid settings ${JSON.stringify(JSON.stringify({ password: secret }))}`,
];

describe("an error of other software shows no secret", () => {
  test.each(secrets)("that is %j, in a message, a cause or an attached property", async (secret, telling) => {
    for (const template of templates) {
      const text = template(secret);
      class DriverError extends TypeError {
        readonly code = "E_DRIVER";
        readonly input = text;
        readonly config = { ssl: { key: secret, deep: [{ password: secret }] }, pfx: Buffer.from(secret) };
        override readonly cause = new AggregateError([new Error(text)], text);
      }
      const cause: DriverError & { self?: unknown } = new DriverError(text);
      cause.self = cause;
      Object.assign(cause, {
        seen: new Map<string, unknown>([
          ["said", new Set([text])],
          ["password", secret],
        ]),
        url: URL.canParse(`redis://me:${secret}@h`) ? new URL(`redis://me:${secret}@h`) : undefined,
        client: new (class Client {
          readonly options = { password: secret };
        })(),
        [Symbol("options")]: { password: secret },
      });
      for (const error of [
        asLockError(cause, "key"),
        new LockBackendError(`failed: ${text}`, { cause }),
        new LockConfigError("driver", "x", `one that works: ${text}`, undefined, cause),
        new LockLostError("key", "ended", { cause }),
        new LockTimeoutError("key", 1, cause),
        asLockError(text),
        new LockBackendError("failed", { cause: { message: text, ssl: { key: secret } } }),
      ]) {
        expect(everyView(error), text).not.toContain(telling);
        if (error.cause instanceof Error) {
          expect(error.cause).toBeInstanceOf(DriverError);
          expect(error.cause).toMatchObject({ code: "E_DRIVER", name: "TypeError" });
          expect(error.cause.stack).toMatch(/\n {4}at /);
        }
      }
    }
  });

  describe("in virtual time, because a stall would use up the short ttl", () => {
    useVirtualTime();

    test("to a listener", async () => {
      const received: unknown[] = [];
      const text = "cannot reach redis://me:hunter2@host";
      const events = ["warning", "backendFailed", "renewFailed", "releaseFailed"] as const;
      const on = Object.fromEntries(events.map((name) => [name, (event: unknown) => void received.push(name, event)]));
      let tries = 0;
      const provider = faulty({
        tryAcquire: async (inner) => {
          if ((tries += 1) === 1) throw Object.assign(new Error(text), { retryable: true });
          return inner();
        },
        renew: () => Promise.reject(new Error(text)),
        release: () => Promise.reject(new Error(text)),
      });
      await using locks = await createLocks(provider, { on, ttl: 60, backendTimeout: 2_000 });
      const lock = await locks.acquire("key");
      await new Promise((resolve) => lock.signal.addEventListener("abort", resolve));
      await lock.release();
      await vi.waitFor(() => expect(received).toEqual(expect.arrayContaining(["backendFailed", "renewFailed"])));
      expect(everyView(received)).toContain("redis://…@host");
      expect(everyView(received)).not.toContain("hunter2");
    });
  });

  test("in a notice of an adapter, or in what the adapter throws", async () => {
    const file = join(folder, "adapter.mjs");
    await writeFile(
      file,
      `export const createProvider = ({ url, fail }, { emit }) => {
        emit({ code: "X", message: "using " + url, error: new Error("not " + url), key: "user:token:1" });
        if (fail) throw new TypeError("cannot use " + url);
        return { guarantees: {}, claim() {} };
      };`,
    );
    const notices: ProviderNotice[] = [];
    const on = { warning: (notice: ProviderNotice) => void notices.push(notice) };
    const entry = { url: "xx://me:hunter2@host", adapter: file };
    await (await createLocks(entry, { on })).close();
    expect(notices).toMatchObject([{ code: "X", message: "using xx://…@host", key: "user:token:1" }]);
    expect(everyView(notices)).not.toContain("hunter2");
    const error = await failureOf(() => createLocks({ ...entry, fail: true }));
    expect(error).toMatchObject({ name: "TypeError", message: "cannot use xx://…@host" });
    expect(everyView(error)).not.toContain("hunter2");
  });
});

describe("an error of a configuration module", () => {
  test.each([
    [
      "that throws",
      "mjs",
      `throw new Error("no luck with redis://me:hunter2@h", { cause: new Error("pw=hunter2") })`,
      /a file that can be read: no luck with redis:\/\/…@h$/,
    ],
    [
      "that throws what hangs on it",
      "mjs",
      `throw Object.assign(new RangeError("no"), { ssl: { key: "hunter2" } })`,
      /a file that can be read: no$/,
    ],
    ["that throws no error", "mjs", `throw { password: "hunter2", at: "no luck" }`, /a file that can be read/],
    [
      "that exports a promise which rejects",
      "mjs",
      `export default Promise.reject(new Error("no luck with redis://me:hunter2@h"))`,
      /a file that can be read: no luck with redis:\/\/…@h$/,
    ],
    [
      "that throws when it is read",
      "mjs",
      `export default { backends: { get a() { throw new Error("no luck with redis://me:hunter2@h") } } }`,
      /a file that can be read: no luck with redis:\/\/…@h$/,
    ],
    [
      "that throws whatever is asked of it",
      "mjs",
      `const no = () => { throw new Error("no luck with redis://me:hunter2@h") };
       export default new Proxy({}, { ownKeys: no, has: no, get: (_, name) => name === "then" ? undefined : no() })`,
      /a file that can be read: no luck with redis:\/\/…@h$/,
    ],
    [
      "that reads what is no URL",
      "mjs",
      `const read = (url) => { try { new URL(url) } catch (error) { return error } };
       throw new AggregateError(["redis//me:hunter2@h", "//me:hunter2@h", ":hunter2@h", " hunter2@h"].map(read), "no URL")`,
      /can be read: no URL$/,
    ],
    [
      "that starts a program",
      "mjs",
      `import { execFileSync } from "node:child_process";
       execFileSync("node", ["--password", "hunter2"], { stdio: "ignore" })`,
      /Command failed: node --password …$/,
    ],
    [
      "that reads what is no JSON",
      "mjs",
      `export default JSON.parse('{"password": hunter2}')`,
      /Unexpected token .* is not valid JSON$/,
    ],
    [
      "that does not compile",
      "js",
      `module.exports = {\n  password: "hunter2" oops\n};`,
      /Unexpected identifier 'oops'$/,
    ],
    [
      "that does not compile at a password",
      "js",
      `module.exports = {\n  password: "x"hunter2"\n};`,
      /Unexpected identifier '…'$/,
    ],
    [
      "that imports what is not there",
      "mjs",
      `import { x } from "node:fs"; const password = "hunter2";`,
      /does not provide an export named 'x'$/,
    ],
  ])("%s keeps its message and cause without the secret", async (_, kind, content, message) => {
    const file = join(folder, `locks.${kind}`);
    await writeFile(file, content);
    // In a process of its own: nobody else compiles the module there. What it does not catch, it prints by itself.
    const program = `import { createLocks } from "@dlock/core";
      import { inspect } from "node:util";
      try {
        await createLocks(process.argv[1]);
      } catch (error) {
        console.log(error.message);
        console.log(inspect(error, { depth: 10, showHidden: true }), JSON.stringify(error), error.cause !== undefined);
        throw error;
      }`;
    const run = promisify(execFile)(process.execPath, ["--input-type=module", "-e", program, file], {
      cwd: import.meta.dirname,
      // It is to end by the error: nobody is to take that for one of the tests.
      env: { ...process.env, NODE_OPTIONS: "" },
    });
    const { stdout, stderr } = (await failureOf(() => run)) as { readonly stdout: string; readonly stderr: string };
    expect(stdout.split("\n")[0]).toMatch(message);
    expect(stdout).toMatch(/ true\n$/);
    expect(stdout).not.toContain("hunter2");
    expect(stderr).toContain("LockConfigError");
    expect(stderr).not.toContain("hunter2");
  });
});
