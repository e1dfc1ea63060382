import { LockConfigError } from "@dlock/core";
import { redisProvider } from "@dlock/redis";
import { CertificateAuthority, redisTls, CorruptingLink, startRedis, startRedisCluster } from "@dlock/testbed";
import { acquireClaim, deadlineIn, name, sleep, until } from "@dlock/testbed/kit";
import { createClient, createClientPool, createCluster } from "redis";
import { createClient as createOlderClient } from "redis-client-6.3";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { hashSlotOf } from "../../src/client/keys/hash-slot.js";
import { opener } from "../side.js";

const ours = await CertificateAuthority.create();
const { config, extras } = redisTls(ours.ca, await ours.issue());
const redis = await startRedis(config, extras);
const cluster = await startRedisCluster();
afterAll(() => Promise.all([redis.stop(), cluster.stop()]));
const open = opener((close) => onTestFinished(close));

test("a client of node-redis is never used, and left alone when the provider closes", async () => {
  const client = createClient({ url: `${redis.url}/1`, keyPrefix: "app:" });
  const { claim, provider } = open(client, { namespace: "shop:" });
  const key = name();
  await acquireClaim(claim(key));
  expect(client.isOpen).toBe(false);
  await client.connect();
  onTestFinished(() => client.close());
  expect(await client.sendCommand(["EXISTS", `app:shop:${key}`])).toBe(1);
  await provider.close();
  expect(await client.ping()).toBe("PONG");
});

test("its own retry, type mapping and timeout settings do not affect the locks", async () => {
  const commandOptions = { timeout: 1, typeMapping: { 36: Buffer, 58: String } };
  const client = createClient({ url: redis.url, commandsQueueMaxLength: 1, commandOptions });
  const { claim } = open(client);
  const keys = Array.from({ length: 50 }, name);
  await Promise.all(keys.map((key) => acquireClaim(claim(key))));
  const next = claim(keys[0] ?? "");
  expect(await next.tryAcquire(deadlineIn())).toBeUndefined();
});

test("its TLS options are kept, and the server's certificate is verified", async () => {
  const socket = { host: "localhost", port: redis.peerPort, tls: true as const };
  await acquireClaim(open(createClient({ socket: { ...socket, ca: ours.ca } })).claim(name()));
  const stranger = open(createClient({ socket })).claim(name()).tryAcquire(deadlineIn());
  await expect(stranger).rejects.toMatchObject({ code: "LOCK_CONFIG", field: "tls" });
});

test("a connection that the server closes is replaced, and a notification sent meanwhile is not lost", async () => {
  const { claim } = open(createClient({ url: redis.url }));
  const key = name();
  const [holder, waiter] = [claim(key), claim(key)];
  await acquireClaim(holder);
  expect(await waiter.tryAcquire(deadlineIn())).toBeUndefined();
  const served = acquireClaim(waiter);
  for (const type of ["normal", "pubsub"]) await redis.client.call("CLIENT", "KILL", "TYPE", type, "SKIPME", "yes");
  await until(() =>
    holder.release().then(
      () => true,
      () => false,
    ),
  );
  await served;
});

test("a client of version 4 is refused: the package can be installed beside it, and cannot use it", () => {
  const old = { isOpen: false, isReady: false, options: {}, sendCommand: () => {}, disconnect: () => {} };
  expect(() => redisProvider(old)).toThrow("version 6.3 or later");
});

// The package `redis` 5.0 exports no pools.
test.skipIf(createClientPool === undefined)("a pool is refused, and the error names what to pass instead", () => {
  expect(() => redisProvider(createClientPool({ url: redis.url }))).toThrow("made by createClient, not a pool");
});

test("wrong credentials, and a client for replicas, are refused with the reason", async () => {
  await redis.client.acl("SETUSER", "guest", "reset", "on", ">right", "~*", "&*", "+@all");
  const { claim } = open(createClient({ url: redis.url.replace("//", "//guest:wr0ng-secret@") }));
  const error = await claim(name())
    .tryAcquire(deadlineIn())
    .catch((reason: unknown) => reason);
  expect(error).toMatchObject({ code: "LOCK_CONFIG", field: "password" });
  expect(String(error)).not.toContain("wr0ng-secret");
  expect(() => redisProvider(createClient({ readonly: true }))).toThrow(LockConfigError);
});

test("a client that names its connections needs no extra permission", async () => {
  const permissions =
    "+hello +ping +time +eval +evalsha +subscribe +publish +get +set +del +exists +type +pexpire +pttl +zrange +zcard";
  await redis.client.acl("SETUSER", "orders", "reset", "on", ">right", "~*", "&*", "-@all", ...permissions.split(" "));
  const client = createClient({ url: redis.url.replace("//", "//orders:right@"), name: "orders" });
  expect(await open(client).claim(name()).tryAcquire(deadlineIn())).toBeDefined();
  expect(await redis.client.client("LIST")).not.toContain("name=orders");
  await redis.client.acl("SETUSER", "orders", "+client|setname");
  await acquireClaim(open(client).claim(name()));
  await until(async () => String(await redis.client.client("LIST")).includes("name=orders"));
});

test("in a cluster, a provider that was closed stays disconnected", async () => {
  const rootNodes = cluster.nodes.map(({ url }) => ({ url }));
  const { claim, provider } = open(createCluster({ rootNodes, defaults: { name: "closing" } }));
  const connections = async () => {
    const lists = await Promise.all(cluster.nodes.map(({ client }) => client.client("LIST")));
    return String(lists).split("name=closing").length - 1;
  };
  await acquireClaim(claim(name()));
  expect(await connections()).toBeGreaterThan(0);
  await provider.close();
  await until(async () => (await connections()) === 0);
  await sleep(300);
  expect(await connections()).toBe(0);
});

test("a node that is not in a cluster is skipped", async () => {
  const alone = await startRedis({ "cluster-enabled": "yes" });
  onTestFinished(() => alone.stop());
  const rootNodes = [alone, ...cluster.nodes].map(({ host, port }) => ({ socket: { host, port } }));
  await acquireClaim(open(createCluster({ rootNodes })).claim(name()));
});

test("the first call to a cluster node succeeds after the node was down", async () => {
  const { claim } = open(createCluster({ rootNodes: cluster.nodes.map(({ url }) => ({ url })) }));
  await acquireClaim(claim(name()));
  await cluster.nodes[0]?.server.kill();
  await sleep(300);
  await cluster.nodes[0]?.server.restart({ keepData: true });
  await cluster.settle();
  const keys = Array.from({ length: 50 }, name).filter((key) => hashSlotOf(`dlock:${key}`) < 5_000);
  expect(await claim(keys[0] ?? "").tryAcquire(deadlineIn())).toBeDefined();
});

test.each([
  ["6.4", createClient],
  ["6.3", createOlderClient as unknown as typeof createClient],
] as const)("version %s: after a damaged reply, no claim gets another claim's reply", async (_, create) => {
  let damages = 0;
  const mangle = (chunk: Buffer) => {
    const reported = chunk.toString("latin1");
    const damaged = damages > 0 ? reported.replace(/^\$\d+\r\n\d+\r\n/, "?12x\r\n") : reported;
    if (damaged !== reported) damages--;
    return { chunk: Buffer.from(damaged, "latin1"), delay: 100 };
  };
  const link = await CorruptingLink.start(redis.port, mangle, { connection: "every" });
  onTestFinished(() => link.close());
  const { claim } = open(create({ socket: { host: "127.0.0.1", port: link.port } }));
  await acquireClaim(claim(name()));
  damages = 1;
  const keys = [name(), name()];
  // The second request is sent before the first one's reply, and gets a separate reply.
  const tryAcquireInTurn = (key: string, place: number) =>
    sleep(30 * place).then(() => claim(key).tryAcquire(deadlineIn(1_000)));
  const tokens = await Promise.allSettled(keys.map(tryAcquireInTurn));
  expect(damages).toBe(0);
  for (const [place, token] of tokens.entries()) {
    if (token.status === "rejected") expect(token.reason).toMatchObject({ code: "LOCK_BACKEND", retryable: true });
    else expect((await redis.client.get(`dlock:${keys[place]}`))?.split("|")[1]).toBe(String(token.value));
  }
});
