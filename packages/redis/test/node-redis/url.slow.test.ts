import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { createLocks } from "@dlock/core";
import { createProvider, type RedisClient, redisProvider, redisQuorum } from "@dlock/redis";
import { CertificateAuthority, redisTls } from "@dlock/testbed";
import { until } from "@dlock/testbed/kit";
import { createClient } from "redis";
import { createClient as createOldestClient } from "redis-client-6.3";
import { expect, onTestFinished, test } from "vitest";
import { start as startOwn } from "../own-server.js";
import { withoutTls, refusalsOf, secured, type Secured, topologies } from "../sockets/tls-side.js";

const [ours, other] = await Promise.all([CertificateAuthority.create(), CertificateAuthority.create()]);
const { ca } = ours;

test("the driver defaults to ioredis, can be set in the URL or an option, and is exposed by the provider", () => {
  const url = "redis://h";
  expect(redisProvider({ url }).driver).toBe("ioredis");
  expect(redisProvider({ url, driver: "node-redis" }).driver).toBe("node-redis");
  for (const place of [
    "redis://h",
    "rediss://h",
    "redis+sentinel://h/m",
    "redis+cluster://h",
    "redis+quorum://a,b,c",
  ]) {
    expect(createProvider({ url: `${place}?driver=node-redis` }, { emit() {} })).toHaveProperty("driver", "node-redis");
  }
  expect(() => redisProvider({ url: `${url}?driver=redis` })).toThrow('"ioredis" or "node-redis"');
  expect(redisProvider({ url: `${url}?driver=ioredis`, driver: "node-redis" }).driver).toBe("node-redis");
  expect(redisQuorum({ url: "redis+quorum://a,b,c" }).driver).toBe("ioredis");
});

test("mistakes with TLS have the errors that they have with ioredis", async () => {
  const servers = await start("one server");
  const client = await ours.issue();
  for (const [wanted, url, tls] of [
    ["unknown authority", servers.secureUrl, { ...client, ca: other.ca }],
    ["another host", servers.secureUrl, { ...client, ca, servername: "elsewhere" }],
    ["without a certificate", servers.secureUrl, { ca }],
    ["a port without TLS", secured(servers.url), { ca }],
    ["a connection without TLS", withoutTls(servers.secureUrl), undefined],
  ] as const) {
    const reported = [];
    for (const driver of ["ioredis", "node-redis"]) {
      const { errors } = await refusalsOf({ url, driver, ...(tls && { tls }) });
      reported.push(errors.map((error) => `${error?.code} ${error?.message.split("; the handshake")[0]}`));
    }
    expect(reported[1]).toEqual(reported[0]);
    expect(reported[0]?.[0]).toMatch(new RegExp(`^LOCK_CONFIG .*${wanted}`));
  }
});

test.each(["one server", "Sentinel", "a cluster"])(
  "TLS options may be functions, as with ioredis, with %s",
  async (name) => {
    const { secureUrl: url } = await start(name);
    const { cert, key } = await ours.issue();
    const tls = { ca: async () => ca, cert: () => cert, key: async () => key, minVersion: "TLSv1.2" };
    await using locks = await createLocks({ url, driver: "node-redis", tls });
    await locks.withLock("k", () => {});
  },
);

test.each(["ioredis", "node-redis"] as const)(
  "a password that the server does not need is not an error, with %s",
  async (driver) => {
    const redis = await startOwn();
    await using locks = await createLocks({ url: redis.url.replace("//", "//:unneeded@"), driver });
    await locks.withLock("k", () => {});
  },
);

test.each(["ioredis", "node-redis"] as const)(
  "a server that accepts connections but never replies is reported as unresponsive, with %s",
  async (driver) => {
    const silent = createServer().listen(0, "127.0.0.1");
    await once(silent, "listening");
    onTestFinished(() => void silent.close());
    const { port } = silent.address() as AddressInfo;
    const provider = redisProvider({ url: `redis://127.0.0.1:${port}`, driver });
    await expect(provider.connect()).rejects.toThrow("the server did not answer in time");
    await provider.close();
  },
);

test.each(["ioredis", "node-redis"] as const)(
  "a cluster node that stops replying before SELECT is reported as unresponsive, with %s",
  async (driver) => {
    const silent = createServer((client) => {
      client.on("data", (data) => {
        for (const [, command = ""] of data.toString("latin1").matchAll(/\*\d+\r\n\$\d+\r\n(\w+)/g)) {
          if (command.toUpperCase() !== "SELECT") client.write("+OK\r\n");
        }
      });
      client.on("error", () => {});
    }).listen(0, "127.0.0.1");
    await once(silent, "listening");
    onTestFinished(() => void silent.close());
    const { port } = silent.address() as AddressInfo;
    const provider = redisProvider({ url: `redis+cluster://127.0.0.1:${port}/3`, driver });
    await expect(provider.connect()).rejects.toThrow("the server did not answer in time");
    await provider.close();
  },
  20_000,
);

test.each<[string, (options: object) => RedisClient]>([
  // Wrapped, because the compiler needs seconds to compare the two functions.
  ["6.3", (options): RedisClient => createOldestClient(options)],
  ["6.4", (options): RedisClient => createClient(options)],
])("a connection that is still being made ends with its provider, with version %s", async (_, create) => {
  const redis = await startOwn();
  const clients = async () =>
    String(await redis.client.client("LIST"))
      .trim()
      .split("\n").length;
  const before = await clients();
  const provider = redisProvider(create({ socket: { host: redis.host, port: redis.port } }));
  const connections = await received();
  // The provider closes when its socket exists, but has not connected yet.
  const close = () => queueMicrotask(() => void provider.close());
  subscribe("net.client.socket", close);
  onTestFinished(() => void unsubscribe("net.client.socket", close));
  const connecting = provider.connect().then(
    () => "connected",
    () => "rejected",
  );
  await until(async () => (await received()) > connections);
  await until(async () => (await clients()) === before, 2_000);
  expect(await connecting).toBe("rejected");

  async function received(): Promise<number> {
    return Number(/total_connections_received:(\d+)/.exec(await redis.client.info("stats"))?.[1]);
  }
});

/** Starts servers that want to see a certificate of their clients. */
async function start(name: string): Promise<Secured> {
  const servers = await topologies[name]?.(redisTls(ca, await ours.issue(), { clients: true }));
  if (servers === undefined) throw new Error(`there is no ${name}`);
  onTestFinished(() => servers.stop());
  return servers;
}
