import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createLocks, type Locks } from "@dlock/core";
import { type RedisProvider, redisProvider } from "@dlock/redis";
import {
  type Redis as Server,
  startRedis,
  startRedisCluster,
  startRedisQuorum,
  startRedisSentinel,
} from "@dlock/testbed";
import { name } from "@dlock/testbed/kit";
import { Cluster, Redis, type RedisOptions } from "ioredis";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";

const [redis, cluster, sentinel, quorum] = await Promise.all([
  startRedis(),
  startRedisCluster(),
  startRedisSentinel(),
  startRedisQuorum(),
]);
const closing: Locks[] = [];
const providers: RedisProvider[] = [];
afterAll(async () => {
  // Together: in a cluster, a call that was cut off is undone for as long as `close` lets it.
  await Promise.all(closing.map((locks) => locks.close()));
  await Promise.all(providers.map((provider) => provider.close()));
  await Promise.all([redis, cluster, sentinel, quorum].map((server) => server.stop()));
});

const permissions = ["reset", "on", "~*", "&*", "+@all"];
type Credentials = Pick<RedisOptions, "username" | "password">;
const addresses = (servers: readonly Server[]) => servers.map(({ host, port }) => ({ host, port }));

/** Changes a user's password and kills its connections, so that it must log in again immediately. */
async function rotate(servers: readonly Server[], user: string, password: string): Promise<void> {
  for (const { client } of servers) await client.acl("SETUSER", user, ...permissions, `>${password}`);
  for (const { client } of servers) await client.client("KILL", "USER", user);
}

/** Holds a lock and waits for one while the password changes, and takes another lock afterwards. */
async function outlast(locks: Locks, change: () => Promise<void>): Promise<void> {
  closing.push(locks);
  const key = name();
  const held = await locks.acquire(key, { ttl: 6_000 });
  const waiting = locks.acquire(key);
  waiting.catch(() => {});
  await change();
  expect(await locks.withLock(name(), async () => "works")).toBe("works");
  await held.extend();
  expect(await held.release()).toBe(true);
  expect(await (await waiting).release()).toBe(true);
}

/** The kinds of client that an application may have, with the options that its next connections use. */
const kinds = {
  "one server": {
    servers: [redis],
    fromClient: (credentials: Credentials) => {
      const client = new Redis({ ...addresses([redis])[0], ...credentials, lazyConnect: true });
      return { client, options: [client.options] };
    },
  },
  "the primary that Sentinel names": {
    servers: [sentinel.primary, sentinel.replica],
    fromClient: (credentials: Credentials) => {
      const client = new Redis({
        sentinels: addresses([sentinel.sentinel]),
        name: sentinel.name,
        ...credentials,
        lazyConnect: true,
      });
      return { client, options: [client.options] };
    },
  },
  "a cluster": {
    servers: cluster.nodes,
    fromClient: (redisOptions: Credentials) => {
      const client = new Cluster(addresses(cluster.nodes), { redisOptions, lazyConnect: true });
      return { client, options: [client.options.redisOptions] };
    },
  },
  "a cluster whose nodes have credentials of their own": {
    servers: cluster.nodes,
    fromClient: (credentials: Credentials) => {
      const options = addresses(cluster.nodes).map((node) => ({ ...node, ...credentials }));
      return { client: new Cluster(options, { lazyConnect: true }), options };
    },
  },
};

describe.each(Object.entries(kinds))("%s", (_, { servers, fromClient }) => {
  test("accepts the current user and password of the application's client", async () => {
    const [first, second] = [name(), name()];
    await rotate(servers, first, "token1");
    await rotate(servers, second, "token2");
    const { client, options } = fromClient({ username: first, password: "token1" });
    onTestFinished(() => client.disconnect());
    const provider = redisProvider(client);
    providers.push(provider);
    await outlast(await createLocks(provider), async () => {
      for (const each of options) Object.assign(each ?? {}, { username: second, password: "token2" });
      await rotate(servers, first, "token3");
    });
  });
});

const urls = [
  ["one server", redis.url, [redis]],
  ["the primary that Sentinel names", sentinel.url, [sentinel.primary, sentinel.replica]],
  ["a cluster", cluster.url, cluster.nodes],
  ["a quorum", quorum.url, quorum.nodes],
] as const;

describe.each(urls)("%s that a URL names", (_, url, servers) => {
  const withUser = (user: string) => url.replace("//", `//${user}@`);

  test("gets a fresh password before each connect", async () => {
    const user = name();
    let current = "token1";
    await rotate(servers, user, current);
    await outlast(await createLocks({ url: withUser(user), password: async () => current }), async () => {
      current = "token2";
      await rotate(servers, user, current);
    });
  });

  test("accepts the current content of the password file", async () => {
    const folder = await mkdtemp(join(tmpdir(), "dlock-"));
    onTestFinished(() => rm(folder, { recursive: true }));
    const file = join(folder, "pass word");
    for (const [beside, from] of [
      [{ passwordFile: file }, "//me@"],
      [{}, `//me:\${file:${file}}@`],
      [{ password: `\${file:${file}}` }, "//me@"],
    ] as const) {
      const user = name();
      const change = async (password: string) => {
        await writeFile(file, `${password}\n`);
        await rotate(servers, user, password);
      };
      await change("to/k@n:1%");
      const where = { url: url.replace("//", from.replace("me", user)), ...beside };
      await outlast(await createLocks({ backends: { a: where } }), () => change("to/k@n:2%"));
    }
  });
});

test("sentinels get the current password", async () => {
  const user = name();
  let sentinelPassword = "token1";
  await rotate([sentinel.sentinel], user, sentinelPassword);
  const where = { url: sentinel.url, sentinelUsername: user, sentinelPassword: () => sentinelPassword };
  await outlast(await createLocks(where), async () => {
    sentinelPassword = "token2";
    await rotate([sentinel.sentinel], user, sentinelPassword);
    await sentinel.primary.client.call("CLIENT", "KILL", "TYPE", "normal");
  });
});
