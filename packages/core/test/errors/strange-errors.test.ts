import { inspect } from "node:util";
import { runInNewContext } from "node:vm";
import { createLocks, isLockError, LockBackendError, LockConfigError } from "@dlock/core";
import { asLockError } from "@dlock/core/adapter";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { faulty } from "../support.js";

const url = "redis://me:hunter2@host";

/** As a logger that asks for everything would show it. */
function everyView(value: unknown): string {
  const all = inspect(value, { depth: Infinity, showHidden: true, getters: true, maxStringLength: null });
  const json = JSON.stringify(value, (_, item: unknown) => (typeof item === "bigint" ? String(item) : item));
  return [all, json, value instanceof Error ? String(value) : ""].join("\n");
}

function nested(depth: number): object {
  return depth === 0 ? { password: "hunter2" } : { within: nested(depth - 1) };
}

const refuse = (): never => {
  throw new Error(`not ${url}`);
};

/** Values that other software rejects with, and the part of them that errors may show. */
const strange: Readonly<Record<string, readonly [make: () => unknown, said?: string]>> = {
  "one of the web platform": [() => new DOMException(`cannot reach ${url}`, "NetworkError"), "redis://…@host"],
  "one of another realm, as Jest has it": [
    () => runInNewContext(`Object.assign(new Error("cannot reach ${url}"), { password: "hunter2" })`) as unknown,
    "redis://…@host",
  ],
  "one whose class keeps what it says to itself": [
    () =>
      new (class extends Error {
        readonly #said = `cannot reach ${url}`;
        override get message() {
          return this.#said;
        }
        toJSON() {
          return { said: this.#said };
        }
        [inspect.custom]() {
          return this.#said;
        }
      })(),
    "redis://…@host",
  ],
  "one whose stack throws": [
    () => Object.defineProperty(new Error(`cannot reach ${url}`), "stack", { get: refuse }),
    "redis://…@host",
  ],
  "one that throws when it is read": [() => new Proxy(new Error(url), { ownKeys: refuse, get: refuse, has: refuse })],
  "one that does not tell what it is": [() => new Proxy(new Error(url), { getPrototypeOf: refuse })],
  "one whose message is no text": [() => Object.assign(new Error(), { message: Object.create(null) as string })],
  "an object without a prototype": [() => Object.create(null)],
  "an object of a class": [
    () =>
      new (class {
        readonly password = "hunter2";
      })(),
  ],
  "a symbol": [() => Symbol("oh"), "oh"],
  nothing: [() => undefined],
};

describe("a provider may reject with anything", () => {
  // An error that nobody catches fails the run.
  test.each(Object.entries(strange))("%s", async (_, [make, backendError = ""]) => {
    const failing = { tryAcquire: false, renew: true, release: true };
    const or =
      (name: keyof typeof failing) =>
      <Answer>(inner: () => Promise<Answer>): Promise<Answer> =>
        // oxlint-disable-next-line typescript/prefer-promise-reject-errors -- that is what it is about
        failing[name] ? Promise.reject(make()) : inner();
    const provider = faulty({ tryAcquire: or("tryAcquire"), renew: or("renew"), release: or("release") });
    const received: unknown[] = [];
    const record = (event: unknown) => void received.push(event);
    const on = { backendFailed: record, renewFailed: record, releaseFailed: record, lost: record };
    const locks = await createLocks(provider, { on, ttl: 300, backendTimeout: 100 });
    onTestFinished(() => locks.close().catch(() => {}));
    const lock = await locks.acquire("key");
    await vi.waitFor(() => expect(received).not.toHaveLength(0));
    await lock.release().catch((error: unknown) => received.push(error));
    failing.tryAcquire = true;
    const error = await locks.acquire("key", { waitTimeout: 100 }).catch((reason: unknown) => reason);
    expect(error).toMatchObject({ code: "LOCK_BACKEND", message: expect.stringContaining(backendError) as string });
    for (const each of [error, ...received]) expect(everyView(each)).not.toContain("hunter2");
  });
});

const hanging: Readonly<Record<string, object>> = {
  "a getter": Object.defineProperty({}, "config", { enumerable: true, get: () => ({ password: "hunter2" }) }),
  "what lies deep": nested(15),
  "the headers of a request": { headers: new Headers({ authorization: "Bearer hunter2" }) },
  "the headers of a request in a row": { rawHeaders: ["Host", "h", "Authorization", "Bearer hunter2"] },
  "the text of a request": { head: "GET / HTTP/1.1\r\nAuthorization: Basic hunter2==\r\nHost: h\r\n" },
  "the arguments of a program": { spawnargs: ["--password", "hunter2"], cmd: "psql --password hunter2" },
  "the command of a driver": { command: { name: "auth", args: ["me", "hunter2"] } },
  "a token by its short name": { jwt: "hunter2" },
  "a text to log in with": { authString: "hunter2" },
  "the name of a field": { [url]: 1 },
  "a function": { connect: Object.assign(() => {}, { password: "hunter2" }) },
  "a host that was meant as more": { hostname: "me%3Ahunter2%40host" },
  "a code that begins like ours": { code: "LOCK_NOT_AVAILABLE", url },
};

test.each(Object.entries(hanging))("properties attached to an error show no secret: %s", (_, fields) => {
  const cause = Object.defineProperties(new Error("no luck"), Object.getOwnPropertyDescriptors(fields));
  const error = asLockError(cause);
  expect(error.message).toContain("no luck");
  expect(everyView(error)).not.toContain("hunter2");
  expect(everyView(error.cause)).toContain("no luck");
});

test.each([
  "ERR unknown command 'auth', with args beginning with: 'me' 'hunter2' ",
  "403 to Authorization: Bearer hunter2",
  'invalid header {"authorization":"Digest hunter2"}',
  "invalid token: Bearer hunter2",
  "Command failed: x --password hunter2",
  `cannot reach _${url}`,
  `cannot reach 1${url}`,
  "getaddrinfo ENOTFOUND me%3Ahunter2%40host",
  "getaddrinfo ENOTFOUND me:hunter2@host",
  String.raw`{\"password\":\"a\\\"hunter2\"}`,
])("messages show no secret: %s", (backendError) => {
  expect(everyView(asLockError(new Error(backendError)))).not.toContain("hunter2");
});

/** Texts that patterns begin to match over and over. */
const repeated = [
  ..."a. a- a+ A1b/ a: :// redis:// http:// @ ?a= & [ password password: password= pw. pw- secret. \\ ' ^ %40".split(
    " ",
  ),
  ...'password=" | password = |password=\\"|\\"|"|, "|: "|-----BEGIN|-----END|key |--password | |authorization: basic '.split(
    "|",
  ),
  ..."Unexpected token '| is not valid JSON|\" is not valid JSON|[user:password@]|ENOTFOUND ".split("|"),
  ..." 1,\n1 |,\n,\n ,\t,\n at ,x:1\n,x:1\n^,\n ^".split(","),
];

/** µs of the processor, at best: others want it too. */
function cost(work: () => unknown): number {
  const once = () => {
    const before = process.cpuUsage();
    work();
    const { user, system } = process.cpuUsage(before);
    return user + system;
  };
  return Math.min(once(), once(), once());
}

test("a long text from a server or a caller costs no more than prose, whatever it repeats", () => {
  const show = (text: string) => {
    const backendError = Object.assign(new Error(text), { stack: `${text}\n    at x:1` });
    return [asLockError(backendError), new LockConfigError("mode", text, "another"), new LockBackendError(text)];
  };
  const prose = "the server did not like what it got, ".repeat(250);
  const usual = cost(() => Array.from({ length: 20 }, () => show(prose)));
  for (const unit of repeated) {
    for (const [before, length] of [
      ["", 9_900],
      ['password="', 9_900],
      ["x is not valid JSON ", 200_000],
    ] as const) {
      const text = before + unit.repeat(length / unit.length);
      expect(
        cost(() => show(text)),
        JSON.stringify(before + unit),
      ).toBeLessThan(usual);
    }
  }
});

test("a dlock error is recognized in another realm", () => {
  expect(isLockError(runInNewContext('Object.assign(new Error(), { code: "LOCK_CONFIG" })'))).toBe(true);
});
