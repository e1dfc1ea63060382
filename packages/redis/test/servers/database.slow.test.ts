import { createLocks, type Locks, type LocksOptions, LockConfigError } from "@dlock/core";
import { type LeaseClaim } from "@dlock/core/adapter";
import { createProvider, redisProvider } from "@dlock/redis";
import { startRedis, startRedisCluster, startRedisQuorum, startRedisSentinel, type StartedRedis } from "@dlock/testbed";
import { acquireClaim, assertFasterThan, deadlineIn, name, sleep, took, until } from "@dlock/testbed/kit";
import { Cluster, Redis } from "ioredis";
import { Cluster as OldestCluster } from "ioredis-5.4";
import { afterAll, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { residueOf } from "../conformance/harness.js";
import { opener } from "../side.js";

const redis = await startRedis();
const replica = await startRedis();
const group = await startRedisQuorum(3);
const cluster = await startRedisCluster();
const sentinel = await startRedisSentinel();
afterAll(() => Promise.all([redis, replica, group, cluster, sentinel].map((server) => server.stop())));
const open = opener((close) => onTestFinished(close));

/** Resolves with all keys of the database that belong to a lock. */
async function keysIn(server: StartedRedis, database: number): Promise<string[]> {
  const client = server.client.duplicate({ db: database });
  try {
    return await residueOf([client]);
  } finally {
    client.disconnect();
  }
}

const limited = ["reset", "on", ">secret", "~*", "&*", "+@all", "-select"];
const as = (user: string, url: string) => url.replace("//", `//${user}@`);
beforeEach(async () => {
  for (const { client } of [redis, ...group.nodes, sentinel.primary]) {
    await client.acl("SETUSER", "limited", ...limited);
    await client.flushall();
  }
});

async function locksAt(where: string | Parameters<typeof createLocks>[0], options: LocksOptions = {}): Promise<Locks> {
  const locks = await createLocks(where, options);
  onTestFinished(() => locks.close());
  return locks;
}

/** Expects the first and all later calls to be rejected immediately, without writing anything. */
async function expectRefused(where: string, reason: Record<string, unknown>): Promise<void> {
  await expect(createLocks(where, { connect: true })).rejects.toMatchObject(reason);
  const locks = await locksAt(where);
  for (const call of [
    () => locks.tryAcquire("k"),
    () => locks.acquire("k"),
    () => locks.withLock("k", () => undefined),
    () => locks.inspect("k"),
  ]) {
    const result = call();
    result.catch(() => {});
    assertFasterThan(await took(result.catch(() => {})), 2_000);
    await expect(result).rejects.toMatchObject(reason);
  }
}

describe("a database that cannot be selected is refused", () => {
  test("because the server has fewer", async () => {
    await expectRefused(`${redis.url}/99`, { code: "LOCK_CONFIG", field: "database", value: 99 });
    expect(await keysIn(redis, 0)).toEqual([]);
  });

  test("because the user may not run SELECT, which database 0 does not need", async () => {
    const refused = { code: "LOCK_CONFIG", field: "database", value: 3, message: expect.stringContaining("+select") };
    await expectRefused(`${as("limited:secret", redis.url)}/3`, refused);
    expect([...(await keysIn(redis, 0)), ...(await keysIn(redis, 3))]).toEqual([]);
    const locks = await locksAt(as("limited:secret", redis.url), { connect: true });
    await locks.withLock("k", async () => expect(await keysIn(redis, 0)).toEqual(["dlock:k"]));
  });

  test("because the server is a node of a cluster", async () => {
    const node = cluster.nodes[0] as StartedRedis;
    const message = expect.stringContaining("redis+cluster:") as string;
    await expectRefused(`${node.url}/3`, { code: "LOCK_CONFIG", field: "server", message });
  });

  test("because the command has another name", async () => {
    const server = await startRedis({ "rename-command SELECT": "" });
    onTestFinished(() => server.stop());
    await expectRefused(`${server.url}/3`, { code: "LOCK_CONFIG", field: "database" });
  });

  test("behind sentinels", async () => {
    await expectRefused(`${as("limited:secret", sentinel.url)}/3`, {
      code: "LOCK_CONFIG",
      field: "database",
      value: 3,
    });
    await expectRefused(`${sentinel.url}/77`, { code: "LOCK_CONFIG", field: "database", value: 77 });
    const locks = await locksAt(`${sentinel.url}/3`);
    await locks.withLock("k", async () => expect(await keysIn(sentinel.primary, 3)).toEqual(["dlock:k"]));
  });

  test("where replicas have to acknowledge", async () => {
    await expectRefused(`${redis.url}/99?replicas=1`, { code: "LOCK_CONFIG", field: "database" });
  });

  test("by all forms in which a cluster, a query or an entry can name one", async () => {
    for (const url of [`${cluster.url}?db=3`, `${redis.url}?db=3`, `${sentinel.url}?db=3`, `${group.url}?db=3`]) {
      await expect(createLocks(url)).rejects.toBeInstanceOf(LockConfigError);
    }
    for (const url of [cluster.url, redis.url, group.url]) {
      expect(() => createProvider({ url, db: 3 }, { emit() {} })).toThrow(LockConfigError);
    }
    for (const end of ["/x", "/-1", "/1.5", "/3/4", "/3e1"]) {
      await expect(createLocks(redis.url + end)).rejects.toBeInstanceOf(LockConfigError);
    }
  });
});

describe("of a quorum", () => {
  test("the members work in the database that the URL names", async () => {
    const locks = await locksAt(`${group.url}/3`, { connect: true });
    await locks.withLock("k", async () => {
      for (const node of group.nodes) expect([await keysIn(node, 0), await keysIn(node, 3)]).toEqual([[], ["dlock:k"]]);
    });
  });

  test("a member that cannot select it counts as failed, and is named in a warning", async () => {
    const [one, two] = group.nodes as [StartedRedis, StartedRedis];
    for (const node of group.nodes.slice(1)) await node.client.acl("SETUSER", "limited", "+select");
    const warnings: string[] = [];
    const on = { warning: ({ message }: { readonly message: string }) => void warnings.push(message) };
    const locks = await locksAt(`${as("limited:secret", group.url)}/3`, { on });
    await locks.withLock("k", async () => {
      expect(await keysIn(one, 0)).toEqual([]);
      expect(await keysIn(two, 3)).toEqual(["dlock:k"]);
    });
    expect(warnings).toEqual([expect.stringMatching(new RegExp(`^${one.host}:${one.port}: database: 3 .*\\+select`))]);
  });

  test("if too few members can select it, the call fails immediately and names the others", async () => {
    const [, two] = group.nodes as [StartedRedis, StartedRedis];
    await group.nodes[2]?.client.acl("SETUSER", "limited", "+select");
    const refused = {
      code: "LOCK_BACKEND",
      retryable: false,
      message: expect.stringContaining(`${two.host}:${two.port} (database: 3`),
    };
    await expect(createLocks(`${as("limited:secret", group.url)}/3`, { connect: true })).rejects.toMatchObject(refused);
    const locks = await locksAt(`${as("limited:secret", group.url)}/3`);
    await expect(locks.acquire("k")).rejects.toMatchObject(refused);
    for (const node of group.nodes) expect(await keysIn(node, 0)).toEqual([]);
  });
});

describe("the application's client", () => {
  const externalClient = (options: object = {}) => {
    const client = new Redis({ port: redis.port, lazyConnect: true, ...options });
    client.on("error", () => {});
    onTestFinished(() => client.disconnect());
    return client;
  };
  const expectIn = async (client: Redis, database: number) => {
    const { claim } = open(client);
    const key = name();
    await acquireClaim(claim(key));
    expect(await keysIn(redis, database)).toContain(`dlock:${key}`);
    // Also on connections that are made later.
    await redis.client.call("CLIENT", "KILL", "TYPE", "normal", "SKIPME", "yes");
    const later = claim(name());
    await until(() => later.tryAcquire(deadlineIn()).then(Boolean, () => false));
    for (let other = 0; other < 16; other++) if (other !== database) expect(await keysIn(redis, other)).toEqual([]);
  };

  test("has its locks in the database of its options", async () => expectIn(externalClient({ db: 2 }), 2));

  test("has its locks in the database that its application selected, before or after it was connected", async () => {
    const client = externalClient({ db: 2 });
    await client.select(5);
    await expectIn(client, 5);
    await redis.client.flushall();
    const waiting = externalClient();
    void waiting.select(6);
    await expectIn(waiting, 6);
  });

  test("has its locks in the database that it comes back to when it is reconnecting", async () => {
    const client = externalClient({ retryStrategy: () => 300 });
    await client.select(7);
    await redis.client.call("CLIENT", "KILL", "TYPE", "normal", "SKIPME", "yes");
    await until(() => client.status === "reconnecting");
    await expectIn(client, 7);
  });

  test("may be back in database 0, with a user who may not select", async () => {
    const client = externalClient({ db: 4 });
    await client.select(0);
    await expectIn(client, 0);
    await redis.client.flushall();
    await expectIn(externalClient({ username: "limited", password: "secret" }), 0);
  });

  test("keeps its locks in the database that it had when it was passed in, whatever it selects later", async () => {
    const client = externalClient();
    await client.select(5);
    const { claim } = open(client);
    await client.select(6);
    await acquireClaim(claim("k"));
    expect([await keysIn(redis, 5), await keysIn(redis, 6)]).toEqual([["dlock:k"], []]);
  });

  test("is refused at connect when its database cannot be selected, also where the driver hid that from the application", async () => {
    const client = externalClient({ username: "limited", password: "secret", db: 3 });
    await client.connect();
    expect(await client.ping()).toBe("PONG");
    const { provider } = open(client);
    await expect(provider.connect()).rejects.toMatchObject({ code: "LOCK_CONFIG", field: "database", value: 3 });
    expect([...(await keysIn(redis, 0)), ...(await keysIn(redis, 3))]).toEqual([]);
  });

  test("of a cluster has its locks in the database that ioredis names for all nodes", async () => {
    const { host, port } = cluster.nodes[0] as StartedRedis;
    const client = new Cluster([{ host, port }], { lazyConnect: true, redisOptions: { db: 3 } });
    onTestFinished(() => client.disconnect());
    await expect(open(client).provider.connect()).rejects.toMatchObject({ field: "database", value: 3 });
  });
});

describe.each(["ioredis", "node-redis"])("a cluster, with %s", (driver) => {
  test("that has one database refuses any other", async () => {
    const message = expect.stringMatching(
      /Valkey 9 .*SELECT is not allowed in cluster mode|DB index is out of range/,
    ) as string;
    await expectRefused(`${cluster.url}/3?driver=${driver}`, { code: "LOCK_CONFIG", field: "database", message });
    for (const node of cluster.nodes) expect(await keysIn(node, 0)).toEqual([]);
  });

  test("of Valkey 9 has its locks in the database that the URL names", async ({ skip }) => {
    const version = parseInt((await redis.info("server"))["valkey_version"] ?? "0", 10);
    if (version < 9) return skip("this server has no setting `cluster-databases`");
    const several = await startRedisCluster(3, { "cluster-databases": "4" });
    onTestFinished(() => several.stop());
    const [locks, others] = [await locksAt(`${several.url}/3?driver=${driver}`), await locksAt(several.url)];
    const keysOfAll = async (database: number) =>
      (await Promise.all(several.nodes.map((node) => keysIn(node, database)))).flat();
    for (const key of ["a", "b", "c", "d"]) {
      const held = await locks.acquire(key);
      expect(await keysOfAll(3)).toEqual([`dlock:${key}`]);
      await others.withLock(key, () => {});
      const next = locks.acquire(key);
      await held.release();
      await (await next).release();
    }
    expect(await keysOfAll(0)).toEqual([]);
  });
});

describe("permissions that are revoked while locks are held, followed by a reconnect", () => {
  test("the holder gets the error and then loses its lock, waiters get the error, and nothing reaches the wrong database", async () => {
    await redis.client.acl("SETUSER", "limited", "+select");
    const failures: unknown[] = [];
    const on = { renewFailed: ({ error }: { readonly error: unknown }) => void failures.push(error) };
    const url = `${as("limited:secret", redis.url)}/3`;
    const [locks, other] = [await locksAt(url, { on }), await locksAt(url)];
    const lock = await locks.acquire("k", { ttl: 900 });
    const waiting = other.acquire("k");
    waiting.catch(() => {});
    await until(async () => (await keysIn(redis, 3)).length === 2);
    await redis.client.acl("SETUSER", "limited", "-select");
    await redis.client.call("CLIENT", "KILL", "USER", "limited");
    await expect(waiting).rejects.toMatchObject({ code: "LOCK_CONFIG", field: "database", value: 3 });
    await until(() => lock.signal.aborted, 1_500);
    expect(() => lock.throwIfLost()).toThrow();
    expect(failures[0]).toMatchObject({ code: "LOCK_CONFIG", field: "database", value: 3 });
    expect(await lock.release()).toBe(false);
    await sleep(100);
    expect(await keysIn(redis, 0)).toEqual([]);
    await redis.client.acl("SETUSER", "limited", "+select");
    await locks.withLock("k", async () => expect(await keysIn(redis, 3)).toContain("dlock:k"));
  });

  test("no command is sent before the connection is set up, however many calls there are while connections are cut", async () => {
    await redis.client.acl("SETUSER", "limited", "+select");
    const { claim } = open(`${as("limited:secret", redis.url)}/3`);
    const end = performance.now() + 1_500;
    const work = async () => {
      while (performance.now() < end) {
        const one = claim(name(), { join: false }) as LeaseClaim;
        await one.tryAcquire(deadlineIn(200)).catch(() => sleep(1));
        await one.renew(1_000).catch(() => {});
        await one.release().catch(() => {});
      }
    };
    const disturb = async () => {
      for (let round = 0; performance.now() < end; round++) {
        await redis.client.acl("SETUSER", "limited", round % 2 === 0 ? "-select" : "+select");
        await redis.client.call("CLIENT", "KILL", "USER", "limited");
        await sleep(15);
      }
    };
    await Promise.all([disturb(), ...Array.from({ length: 20 }, work)]);
    expect(await keysIn(redis, 0)).toEqual([]);
  });
});

test("nothing is sent between connecting and selecting the database, however slow the link is", async () => {
  const link = await redis.link();
  onTestFinished(() => link.close());
  link.delay(40);
  const { claim, provider } = open(`${as("limited:secret", link.url)}/3`);
  const refused = { code: "LOCK_CONFIG", field: "database" };
  const connected = provider.connect();
  connected.catch(() => {});
  const outcomes: Promise<unknown>[] = [connected];
  for (let n = 0; n < 120; n++) {
    outcomes.push(
      claim(name()).tryAcquire(deadlineIn()),
      claim(name(), { join: false, mode: "shared" }).tryAcquire(deadlineIn()),
    );
    outcomes.push(provider.inspect(name()), provider.forceRelease(name()));
    for (const outcome of outcomes.slice(-4)) outcome.catch(() => {});
    await sleep(3);
  }
  for (const outcome of outcomes) await expect(outcome).rejects.toMatchObject(refused);
  expect([await keysIn(redis, 0), await keysIn(redis, 3)]).toEqual([[], []]);
});

describe("the other steps of setting up a connection", () => {
  test.each([
    ["a wrong password", "limited:wrong"],
    ["an unknown user", "nobody:secret"],
  ])("%s is refused by name, without the password", async (_, login) => {
    const refused = { code: "LOCK_CONFIG", field: "password", message: expect.stringContaining("WRONGPASS") };
    for (const url of [redis.url, `${redis.url}/3`, sentinel.url, cluster.url]) {
      await expectRefused(as(login, url), refused);
    }
    const warnings: string[] = [];
    const on = { warning: ({ message }: { readonly message: string }) => void warnings.push(message) };
    await expect(createLocks(as(login, group.url), { connect: true, on })).rejects.toThrow(/WRONGPASS/);
    expect(warnings).toHaveLength(3);
    expect(warnings.join()).not.toMatch(/:wrong|:secret/);
  });

  test("a server that requires a password when none was given", async () => {
    const server = await startRedis();
    onTestFinished(() => server.stop());
    await server.client.config("SET", "requirepass", "secret");
    await expectRefused(server.url, { code: "LOCK_CONFIG", field: "password" });
    // With protocol 2 nothing is refused before the database is selected.
    for (const db of [0, 3]) {
      const client = new Redis({ port: server.port, lazyConnect: true, protocol: 2, db });
      onTestFinished(() => client.disconnect());
      await expect(open(client).provider.connect()).rejects.toMatchObject({ code: "LOCK_CONFIG", field: "password" });
    }
    await locksAt(server.url.replace("//", "//:secret@"), { connect: true });
  });

  test.each([
    ["a URL", () => ({ url: as("limited:secret", cluster.url) })],
    [
      "the oldest ioredis",
      () => {
        const redisOptions = { username: "limited", password: "secret" };
        const client = new OldestCluster(cluster.nodes.slice(2), { redisOptions, lazyConnect: true });
        onTestFinished(() => client.disconnect());
        return client;
      },
    ],
  ] as const)(
    "each cluster node that rejects the login is named once in a warning, and the others keep working, with %s",
    async (_, where) => {
      const odd = cluster.nodes.slice(0, 2);
      for (const { client } of cluster.nodes.slice(2)) await client.acl("SETUSER", "limited", ...limited);
      for (const { client } of odd) await client.acl("SETUSER", "limited", ...limited, "resetpass", ">other");
      const warnings: unknown[] = [];
      const provider = redisProvider(where(), { emit: (notice) => void warnings.push(notice) });
      onTestFinished(() => provider.close());
      const locks = await locksAt(provider, { connect: true, backendTimeout: 2_000 });
      const tries = await Promise.allSettled(Array.from({ length: 30 }, () => locks.withLock(name(), () => undefined)));
      expect(new Set(tries.map(({ status }) => status))).toEqual(new Set(["fulfilled", "rejected"]));
      const named = odd.map(({ host, port }) => {
        const message = expect.stringMatching(new RegExp(`^${host}:${port}: The login .*WRONGPASS`)) as string;
        return expect.objectContaining({ code: "REFUSED", message }) as unknown;
      });
      expect(warnings).toHaveLength(2);
      expect(warnings).toEqual(expect.arrayContaining(named));
      // The provider does not keep reconnecting to a node that refuses it.
      const received = async () => Number((await odd[0]?.info("stats"))?.["total_connections_received"]);
      const before = await received();
      await sleep(500);
      expect((await received()) - before).toBeLessThan(10);
      for (const { client } of cluster.nodes) await client.acl("DELUSER", "limited");
    },
  );

  test("a client with protocol 2 or 3 whose user may not run HELLO or INFO", async () => {
    for (const protocol of [2, 3] as const) {
      const client = new Redis({ port: redis.port, lazyConnect: true, protocol, db: 3 });
      onTestFinished(() => client.disconnect());
      const key = name();
      await acquireClaim(open(client).claim(key));
      expect(await keysIn(redis, 3)).toContain(`dlock:${key}`);
    }
    await redis.client.acl("SETUSER", "mute", ...limited, "+select", "-hello", "-info");
    await (await locksAt(`${as("mute:secret", redis.url)}/3`, { connect: true })).withLock("k", () => undefined);
    const client = new Redis({
      port: redis.port,
      lazyConnect: true,
      protocol: 2,
      username: "mute",
      password: "secret",
      db: 3,
    });
    onTestFinished(() => client.disconnect());
    await acquireClaim(open(client).claim(name()));
  });

  test("a replica is refused even if it is writable, and accepted once it is promoted", async () => {
    await replica.client.replicaof(redis.host, redis.port);
    await until(async () => (await replica.info("replication"))["master_link_status"] === "up");
    for (const readOnly of ["yes", "no"]) {
      await replica.client.config("SET", "replica-read-only", readOnly);
      const refused = {
        code: "LOCK_BACKEND",
        retryable: true,
        message: expect.stringContaining(`${redis.host}:${redis.port}`),
      };
      await expect(createLocks(replica.url, { connect: true })).rejects.toMatchObject(refused);
      await expect((await locksAt(replica.url)).tryAcquire("k")).rejects.toMatchObject(refused);
    }
    const waiting = (await locksAt(replica.url)).acquire("k");
    await sleep(100);
    await replica.client.replicaof("NO", "ONE");
    await (await waiting).release();
  });

  test("a subscription whose password no longer works causes a warning, and its claims poll", async () => {
    await redis.client.acl("SETUSER", "limited", "+select");
    const { claim, notices } = open(as("limited:secret", redis.url));
    const key = name();
    const holder = open(redis.url).claim(key);
    await acquireClaim(holder);
    const waiter = claim(key);
    expect(await waiter.tryAcquire(deadlineIn())).toBeUndefined();
    await redis.client.acl("SETUSER", "limited", "resetpass", ">other");
    await redis.client.call("CLIENT", "KILL", "TYPE", "pubsub");
    const turn = acquireClaim(waiter);
    await until(() => notices.length > 0);
    expect(notices).toMatchObject([{ code: "NO_CHANNEL", message: expect.stringContaining("WRONGPASS") }]);
    await holder.release();
    assertFasterThan(await took(turn), 6_000);
  });
});

test("connecting costs one extra round trip, and a lock call costs none", async () => {
  const { claim, provider } = open(`${redis.url}/3`);
  const connecting = await redis.countCommands(() => provider.connect());
  expect(connecting).toMatchObject({ select: 1, time: 1 });
  const calls = await redis.countCommands(async () => {
    for (let n = 0; n < 10; n++) await acquireClaim(claim(name()));
  });
  expect(calls["select"]).toBeUndefined();
  expect(calls["evalsha"]).toBeLessThanOrEqual(10);
});
