import { inspect } from "node:util";
import { createLocks, LockConfigError } from "@dlock/core";
import { createProvider, zookeeperProvider } from "@dlock/zookeeper";
import { describe, expect, test } from "vitest";
import { parseUrl } from "../../src/config/url.js";

const context = { emit() {} };

function refusal(call: () => unknown): LockConfigError {
  try {
    call();
  } catch (error) {
    if (error instanceof LockConfigError) return error;
  }
  throw new Error("was not refused");
}

describe("a URL", () => {
  test("a URL names servers, a chroot, credentials and options", () => {
    expect(
      parseUrl({ url: "zookeeper://us%20er:p%40ss:word@h1:2182,h2,[::1],[::2]:1/app/locks%2B?order=none" }),
    ).toEqual({
      address: {
        servers: [
          { host: "h1", port: 2182 },
          { host: "h2", port: 2181 },
          { host: "::1", port: 2181 },
          { host: "::2", port: 1 },
        ],
        chroot: "/app/locks+",
        auth: [{ scheme: "digest", auth: "us er:p@ss:word" }],
        tls: undefined,
      },
      query: { order: "none" },
    });
  });

  test("a URL needs only a host and a path, with either scheme", () => {
    for (const url of ["zookeeper://h/", "zk://h/", "ZK://h/", "zk://h/?"]) {
      expect(parseUrl({ url }).address).toEqual({
        servers: [{ host: "h", port: 2181 }],
        chroot: "",
        auth: [],
        tls: undefined,
      });
    }
  });

  test("a URL may have spaces between its servers, as is common in environment variables", () => {
    const { servers } = parseUrl({ url: "zookeeper://h1:2181, h2:2181/a" }).address;
    expect(servers.map(({ host }) => host)).toEqual(["h1", "h2"]);
  });

  test("an invalid URL is rejected", () => {
    const urls = [
      "zookeeper://",
      "zookeeper:h",
      "redis://h",
      "zk://h:0",
      "zk://h:65536",
      "zk://h:x",
      "zk://h,",
      "zk://::1",
      "zk://h//a",
      "zk://h/a//b",
      "zk://h/..",
      "zk://h/%00",
      "zk://h/a%2Fb",
      "zk://h/%",
      "zk://h/zookeeper/a",
      "zk://h/a#b",
      "zk://user@h",
      "zk://:password@h",
      "zk://us%3Aer:password@h",
      "zk://h /a b,c",
      // Half a password, and servers after a chroot. Locks under such a path would exclude no other process.
      "zk://user:p@ss/word@h:2181",
      "zk://user:12/34@h:2181",
      "zk://h1:2181/a,h2:2181/a",
      "zk://h1/a,h2/a",
      // The first server would be parsed as part of the credentials.
      "zk://user:pw@h1:2181,user:pw@h2:2181/a",
    ];
    for (const url of urls) expect(refusal(() => parseUrl({ url })).field, url).toBe("url");
  });

  test("white space around a URL is ignored", () => {
    expect(parseUrl({ url: " zk://h/app \r\n" }).address.chroot).toBe("/app");
  });

  test("the error for an invalid URL does not show its password", () => {
    for (const url of ["zk://user:secret@h:x", "zk://user:se/cret@h:x", "redis://user:secret@h"]) {
      const { message, value } = refusal(() => parseUrl({ url }));
      expect(`${message} ${String(value)}`).not.toContain("cret");
    }
  });
});

describe("options", () => {
  test("options can be set in the query or in the entry, and the entry takes precedence", () => {
    const url = "zk://h/app?order=none&sessionTimeout=5000&tickTime=100";
    expect(createProvider({ url }, context).guarantees.order).toBe("none");
    expect(createProvider({ url: "zk://h/app", order: "none" }, context).guarantees.order).toBe("none");
    expect(createProvider({ url, order: "fifo" }, context).guarantees.order).toBe("fifo");
    expect(refusal(() => createProvider({ url: "zk://h?order=none&order=none" }, context)).value).toBe("order");
  });

  test("a prefix is rejected everywhere, with advice on what to write instead", () => {
    const places = [
      () => createProvider({ url: "zk://h", prefix: "app:" }, context),
      () => createProvider({ url: "zk://h?prefix=app:" }, context),
      () => zookeeperProvider({ url: "zk://h?prefix=app:" }),
      () => zookeeperProvider({ url: "zk://h", prefix: "app:" } as { url: string }),
      () => zookeeperProvider({ url: "zk://h" }, { prefix: "app:" } as object),
    ];
    for (const place of places) expect(refusal(place).message).toMatch(/chroot.*createLocks\(…, \{ prefix \}\)/);
  });

  test("an invalid option is rejected by name", () => {
    const fields = (options: object) => refusal(() => createProvider({ url: "zk://h", ...options }, context)).field;
    for (const sessionTimeout of [0, -1, 1.5, Number.NaN, 2 ** 31, "1000", null]) {
      expect(fields({ sessionTimeout })).toBe("sessionTimeout");
    }
    expect(fields({ tickTime: 0 })).toBe("tickTime");
    expect(fields({ order: "lifo" })).toBe("order");
    expect(fields({ curator: "semaphore" })).toBe("curator");
    expect(fields({ curator: "kazoo", order: "none" })).toBe("order");
    expect(fields({ acl: "closed" })).toBe("acl");
    expect(fields({ prefix: "a" })).toBe("entry");
    expect(refusal(() => createProvider({ url: "zk://h?sessionTimeout=soon" }, context)).field).toBe("sessionTimeout");
    expect(refusal(() => createProvider({ url: "zk://h?ttl=5" }, context)).field).toBe("url");
    expect(refusal(() => zookeeperProvider({ url: "zk://h?order=none" })).field).toBe("url");
    expect(refusal(() => zookeeperProvider({ url: "zk://h" }, { emit: 1 as never })).field).toBe("emit");
  });

  test("TLS is enabled in the query or in the entry, and the two must not contradict each other", () => {
    const tlsOf = (url: string, tls?: object) => parseUrl({ url, tls }).address.tls;
    expect(tlsOf("zk://h")).toBeUndefined();
    expect(tlsOf("zk://h?tls=false")).toBeUndefined();
    expect(tlsOf("zk://h?tls=true")).toBeDefined();
    expect(tlsOf("zk://h", {})).toBeDefined();
    expect(tlsOf("zk://h?tls=true", { servername: "a" })).toMatchObject({ servername: "a" });
    for (const query of [
      "tls=",
      "tls",
      "tls=1",
      "tls=yes",
      "tls=TRUE",
      "tls=true&tls=true",
      "tls=true&tls=false",
      "TLS=true",
    ]) {
      for (const open of [
        () => createProvider({ url: `zk://h?${query}` }, context),
        () => zookeeperProvider({ url: `zk://h?${query}` }),
      ]) {
        expect(refusal(open).field, query).toBe("url");
      }
    }
    expect(refusal(() => createProvider({ url: "zk://h?tls=false", tls: {} }, context)).field).toBe("url");
    for (const tls of [null, "true", true, 1, []]) {
      expect(refusal(() => createProvider({ url: "zk://h", tls }, context)).field).toBe("tls");
    }
  });

  test("unreadable keys and certificates are rejected before anything is sent, and are not shown", () => {
    for (const tls of [
      { ca: "hunter2" },
      { cert: "hunter2" },
      { key: "-----BEGIN PRIVATE KEY-----\nhunter2\n-----END PRIVATE KEY-----" },
      { pfx: "hunter2", passphrase: "hunter2" },
      { key: 7_777_777 },
      { passphrase: 7_777_777, pfx: Buffer.from("hunter2") },
      { ciphers: "hunter2" },
    ]) {
      const error = refusal(() => createProvider({ url: "zk://h", tls }, context));
      expect(error.field).toMatch(/^tls\b/);
      expect(inspect(error, { depth: 9 })).not.toMatch(/hunter2|7777777/);
    }
  });

  test("acl: creator requires credentials", () => {
    expect(refusal(() => createProvider({ url: "zk://h", acl: "creator" }, context)).field).toBe("acl");
    createProvider({ url: "zk://user:password@h/app", acl: "creator" }, context);
  });

  test("without a queue, shared holds and semaphores are refused", () => {
    const request = { key: "a", id: "b", owner: "c", ttl: 10, mode: "exclusive", limit: 1, join: true } as const;
    const provider = createProvider({ url: "zk://h/app", order: "none" }, context);
    expect(provider.guarantees.modes).toEqual(["exclusive"]);
    expect(provider.claim(request).downgrade).toBeUndefined();
    expect(refusal(() => provider.claim({ ...request, mode: "shared" })).field).toBe("mode");
    expect(refusal(() => provider.claim({ ...request, limit: 2 })).field).toBe("limit");
  });
});

test("an unreachable server makes the first call and connect fail", async () => {
  const url = "zookeeper://127.0.0.1:1/app";
  await using locks = await createLocks(url);
  await expect(locks.tryAcquire("a")).rejects.toMatchObject({ code: "LOCK_BACKEND", retryable: true });
  await locks.close();
  await expect(createLocks(url, { connect: true })).rejects.toMatchObject({ code: "LOCK_BACKEND" });
});

test("a chroot in code that ends in a space warns", async () => {
  const codes: string[] = [];
  await zookeeperProvider(
    { url: "zk://127.0.0.1:1" },
    { chroot: "/locks ", emit: ({ code }) => codes.push(code) },
  ).close();
  expect(codes).toEqual(["STRAY_TEXT"]);
});
