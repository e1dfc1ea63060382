import { createLocks, LockBackendError, LockConfigError, LockLostError, LockTimeoutError } from "@dlock/core";
import { asLockError } from "@dlock/core/adapter";
import { describe, expect, test } from "vitest";
import { failureOf } from "./secrets.js";

describe("a refusal still says what is wrong", () => {
  test.each([
    ["redis://me:pw@h:6379/0?tls=yes", "redis://…@h:6379/0?tls=…"],
    ["redis://a:1,b:2,[::1]:3/main", "redis://a:1,b:2,[::1]:3/main"],
    ["redis://h:99999", "redis://h:99999"],
    ["zookeeper://zk1:2181,zk2:port/app", "zookeeper://zk1:2181,zk2:…"],
    ["postgres://db", "postgres://db"],
    ["mysql://db/a/b?ssl={}&x=1", "mysql://db/a/b?ssl=…&x=…"],
    ["sqlite:./locks:1.db", "sqlite:./locks:1.db"],
    ["sqlite:///var/lib/locks.db", "sqlite:///var/lib/locks.db"],
    ["/etc/dlock@home/locks.json", "/etc/dlock@home/locks.json"],
    ["C:\\locks\\locks.db", "C:\\locks\\locks.db"],
    ["@acme/dlock-x", "@acme/dlock-x"],
    ["localhost:6379", "localhost:6379"],
    ["sqlite::memory:", "sqlite::memory:"],
    ["git+https://u:pw@host/x.git", "git+https://…@host/x.git"],
    ["redsi:", "redsi:"],
    ["optimistic", "optimistic"],
    ["quorum or consensus", "quorum or consensus"],
  ])("%s", (value, shown) => {
    expect(new LockConfigError("url", value, "another")).toMatchObject({ value: shown });
    const message = `url: ${JSON.stringify(shown)} is not accepted; expected another`;
    expect(new LockConfigError("url", value, "another").message).toBe(message);
  });

  test("a value is never longer than a line, and never the source of a function", () => {
    const code = "export default {\n  backends: {},\n};";
    expect(new LockConfigError("where", code, "another").value).toBe("export default {…");
    for (const value of [() => code, class Client {}, { code }, [code]]) {
      expect(new LockConfigError("where", value, "another").value).toMatch(/^an? (function|object|array)$/);
    }
  });

  test("names of locks are shown as they are", () => {
    for (const key of ["tenant:orders:42", "user:token:42", "a?b=c", "password: x", "a@b:c"]) {
      expect(new LockConfigError("key", key, "another").value).toBe(key);
      expect(new LockConfigError("limit", key, "another", key).value).toBe(key);
      expect(new LockTimeoutError(key, 1).message).toContain(`"${key}"`);
      expect(new LockBackendError(`redis failed about "${key}": it is down`, { key }).message).toContain(`"${key}"`);
      expect(new LockLostError(key, "is over").message).toContain(`"${key}"`);
    }
  });

  test("an unknown field is named, unless it may be part of a password", async () => {
    for (const [field, shown] of [
      ["speed", "speed"],
      ["replica_timeout", "replica_timeout"],
      ["hunter2", "…"],
      ["ss@host", "…"],
    ] as const) {
      const error = await failureOf(() => createLocks({ url: "memory:", [field]: 1 }));
      expect(error).toMatchObject({ code: "LOCK_CONFIG", value: shown });
    }
  });

  test.each([
    "redis failed: WRONGPASS invalid username-password pair or user is disabled.",
    "mysql://…@db/app failed: Access denied for user 'x'@'localhost' (using password: YES)",
    'password authentication failed for user "app"',
    "connect ECONNREFUSED 127.0.0.1:6379",
    "redis://h:6379: connection refused",
    "Cannot find package '@dlock/sql' imported from file:///srv/node_modules/@acme/app/x.js",
    "see https://example.org/docs?version=3 for user root@localhost",
    "ENOENT: no such file or directory, open '/etc/ssl/client.key'",
    'null value in column "key" violates not-null constraint',
    "Unexpected identifier 'oops'",
    "Unexpected token 'u', \"undefined\" is not valid JSON",
  ])("the backend's own message is kept: %s", (said) => {
    const cause = new Error(said);
    const error = asLockError(cause, "key");
    expect(error.message).toContain(said);
    expect(error.cause).toBe(cause);
  });
});
