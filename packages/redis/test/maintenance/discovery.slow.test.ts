import dns from "node:dns";
import { Proxy, startRedisCluster, startSentinelGroup, type StartedRedis } from "@dlock/testbed";
import { assertFasterThan, name, took, until } from "@dlock/testbed/kit";
import { Cluster, Redis } from "ioredis";
import { createClient } from "redis";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { locksAt, start } from "../own-server.js";
import { opener } from "../side.js";

const open = opener((close) => onTestFinished(close));
/** Well below the three seconds after which a silent server fails. */
const withoutTimeoutMs = 2_000;

describe("behind Sentinel", async () => {
  const [group, foreign] = await Promise.all([startSentinelGroup(), startSentinelGroup()]);
  afterAll(() => Promise.all([group.stop(), foreign.stop()]));
  const [first, second, third] = group.sentinels as [StartedRedis, StartedRedis, StartedRedis];
  const urlOf = (...ports: number[]) =>
    `redis+sentinel://${ports.map((port) => `127.0.0.1:${port}`).join()}/${group.name}`;
  const reconnect = () => group.primary.client.call("CLIENT", "KILL", "TYPE", "normal", "SKIPME", "yes");
  // The other deployment has the same primary name, and a higher epoch.
  await foreign.failOver();

  async function linkTo(server: StartedRedis) {
    const link = await server.link();
    onTestFinished(() => link.close());
    return link;
  }

  /** Opens a client that reaches each sentinel through a link, and is told only of the first. */
  async function throughLinks() {
    const links = [await linkTo(first), await linkTo(second), await linkTo(third)] as const;
    const natMap = Object.fromEntries(
      links.map(({ port }, index) => [`127.0.0.1:${group.sentinels[index]?.port}`, { host: "127.0.0.1", port }]),
    );
    const sentinels = [{ host: first.host, port: first.port }];
    const locks = await locksAt(open(new Redis({ sentinels, name: group.name, natMap, lazyConnect: true })).provider);
    await locks.withLock(name(), () => {});
    return { locks, links };
  }

  test.each(["ioredis", "node-redis"])(
    "silent sentinels delay neither the start nor a reconnect, with %s",
    async (driver) => {
      const silent = [await linkTo(first), await linkTo(second)];
      for (const link of silent) link.freeze();
      const locks = await locksAt(`${urlOf(...silent.map(({ port }) => port), third.port)}?driver=${driver}`);
      assertFasterThan(await took(locks.withLock(name(), () => {})), withoutTimeoutMs);
      await reconnect();
      assertFasterThan(await took(locks.withLock(name(), () => {})), withoutTimeoutMs);
    },
  );

  test("the sentinels that were learnt stand in for a silent configured one", async () => {
    const { locks, links } = await throughLinks();
    links[0].freeze();
    links[1].freeze();
    await reconnect();
    assertFasterThan(await took(locks.withLock(name(), () => {})), withoutTimeoutMs);
  });

  test("a learnt address that now leads to another deployment is ignored", async () => {
    const { locks, links } = await throughLinks();
    links[1].moveTo(foreign.sentinels[0]!.port);
    await reconnect();
    const { key } = await locks.acquire(name());
    expect(await group.primary.client.exists(`dlock:${key}`)).toBe(1);
  });

  test("sentinels that the configured name no longer lists are forgotten", async () => {
    const service = await linkTo(foreign.sentinels[0]!);
    const locks = await locksAt(urlOf(service.port));
    await locks.withLock(name(), () => {});
    const subscribers = async () => String(await foreign.sentinels[1]!.client.call("CLIENT", "LIST", "TYPE", "pubsub"));
    await until(async () => (await subscribers()) !== "");
    service.moveTo(first.port);
    await foreign.primary.client.call("CLIENT", "KILL", "TYPE", "normal", "SKIPME", "yes");
    const { key } = await locks.acquire(name());
    expect(await group.primary.client.exists(`dlock:${key}`)).toBe(1);
    await until(async () => (await subscribers()) === "");
  });

  test("the highest epoch decides, even if its sentinel replies last", async () => {
    const slow = await linkTo(foreign.sentinels[0]!);
    slow.freeze();
    const locks = await locksAt(urlOf(first.port, slow.port));
    await locks.withLock(name(), () => {});
    slow.heal();
    await until(() =>
      locks.withLock(name(), async ({ key }) => (await foreign.primary.client.exists(`dlock:${key}`)) === 1),
    );
    const { key } = await (await locksAt(urlOf(first.port, foreign.sentinels[0]!.port))).acquire(name());
    expect(await foreign.primary.client.exists(`dlock:${key}`)).toBe(1);
  });
});

test("a server that refuses SUBSCRIBE at the address of a sentinel that is down does not prevent the start", async () => {
  const group = await startSentinelGroup();
  onTestFinished(() => group.stop());
  const [first, second, gone] = group.sentinels as [StartedRedis, StartedRedis, StartedRedis];
  // To its peers, this sentinel now looks like another deployment's server that has taken its address.
  await gone.client.acl("SETUSER", "default", "resetpass", ">foreign");
  await gone.client.call("CLIENT", "KILL", "TYPE", "normal", "SKIPME", "yes");
  for (const { client } of [first, second]) {
    // Two sentinels cannot reach this quorum, so a busy machine causes no failover.
    await client.call("SENTINEL", "SET", group.name, "quorum", 3, "down-after-milliseconds", 1_500);
  }
  for (const { client } of [first, second]) {
    const isGone = (peer: readonly string[]) => peer.includes(String(gone.port)) && peer.includes("s-down-time");
    await until(async () => ((await client.call("SENTINEL", "SENTINELS", group.name)) as string[][]).some(isGone));
  }
  // The wait for a silent sentinel gives the refusal time to arrive.
  const silent = await first.link();
  silent.freeze();
  const locks = await locksAt(`redis+sentinel://127.0.0.1:${first.port},127.0.0.1:${silent.port}/${group.name}`);
  expect(await locks.withLock(name(), () => "held")).toBe("held");
});

test("a cluster whose nodes all have new addresses is found through its configured name", async () => {
  const [former, current] = await Promise.all([startRedisCluster(4), startRedisCluster(1)]);
  onTestFinished(async () => void (await Promise.all([former.stop(), current.stop()])));
  const service = await Proxy.start(former.nodes[0]!.port);
  onTestFinished(() => service.close());
  const client = new Cluster([{ host: "127.0.0.1", port: service.port }], { lazyConnect: true });
  const locks = await locksAt(open(client).provider, { backendTimeout: 30_000 });
  await locks.withLock(name(), () => {});
  await Promise.all(former.nodes.map(({ server }) => server.pause()));
  service.moveTo(current.nodes[0]!.port);
  // The first request takes three seconds to time out. Asking the four old nodes in turn would add twelve.
  assertFasterThan(await took(locks.withLock(name(), () => {})), 7_000);
});

test("a DNS lookup that takes longer than the timeout for connecting does not prevent the connection", async () => {
  const { port } = await start();
  const { lookup } = dns;
  const slowLookup = (host: string, options: object, callback: () => void) =>
    void setTimeout(() => lookup("127.0.0.1", options, callback), host === "slow.test" ? 3_500 : 0);
  const spy = vi.spyOn(dns, "lookup").mockImplementation(slowLookup as never);
  onTestFinished(() => spy.mockRestore());
  const ways = [
    `redis://slow.test:${port}?driver=ioredis`,
    `redis://slow.test:${port}?driver=node-redis`,
    open(new Redis({ host: "slow.test", port, lazyConnect: true })).provider,
    open(createClient({ url: `redis://slow.test:${port}` })).provider,
  ];
  const results = ways.map(async (where) => (await (await locksAt(where)).tryWithLock(name(), () => "held"))?.result);
  expect(await Promise.all(results)).toEqual(ways.map(() => "held"));
});
