import { execFile, execFileSync } from "node:child_process";
import { promisify } from "node:util";
import type { LockProvider } from "@dlock/core";
import { redisProvider } from "@dlock/redis";
import { startSentinelGroup, type StartedRedis } from "@dlock/testbed";
import { name, sleep, staysPending, until } from "@dlock/testbed/kit";
import { Redis } from "ioredis";
import { createSentinel } from "redis";
import { afterAll, afterEach, expect, onTestFinished, test } from "vitest";
import { locksAt, start } from "../own-server.js";
import { opener } from "../side.js";
import { asAppUser, createAppUser, Traffic } from "./traffic.js";

const group = await startSentinelGroup({ replicas: 2 });
afterAll(() => group.stop());
afterEach(() => group.demoteFormerPrimary());
await createAppUser(group.nodes);
const [first, , last] = group.sentinels as [StartedRedis, StartedRedis, StartedRedis];
const links = await group.link();
const open = opener((close) => onTestFinished(close));

/** The clients are told only of the first sentinel, and must find the one that runs the failover by themselves. */
const seeds = [{ host: first.host, port: first.port }];
const url = asAppUser(`redis+sentinel://${first.host}:${first.port}/${group.name}`);
const login = { username: "app", password: "secret" };

const subscribersOf = async ({ client }: StartedRedis) =>
  (await client.call("CLIENT", "LIST", "TYPE", "pubsub")) as string;
const countSubscribers = async (sentinel: StartedRedis) => (await subscribersOf(sentinel)).split("\n").length - 1;

const ways: Record<string, () => string | LockProvider> = {
  ioredis: () => `${url}?driver=ioredis`,
  "node-redis": () => `${url}?driver=node-redis`,
  "the application's ioredis client and its natMap": () =>
    open(new Redis({ sentinels: seeds, name: group.name, natMap: links.natMap, lazyConnect: true, ...login })).provider,
  "the application's node-redis client": () =>
    open(createSentinel({ name: group.name, sentinelRootNodes: seeds, nodeClientOptions: login })).provider,
};

/** Runs a failover under traffic, and starts three more clients while it is in progress. */
async function failOverUnderTraffic(where: () => string | LockProvider): Promise<Traffic> {
  const traffic = new Traffic();
  traffic.add(await locksAt(where()));
  traffic.add(await locksAt(where()));
  await traffic.flows();
  const failover = group.failOver(last);
  for (const delayMs of [30, 300, 500]) {
    await sleep(delayMs);
    traffic.add(await locksAt(where()));
  }
  await failover;
  await traffic.flows();
  await traffic.verify(await locksAt(where()));
  return traffic;
}

test.each(Object.entries(ways))(
  "a planned failover gives no second holder and fails no call, with %s",
  async (_, where) => {
    expect((await failOverUnderTraffic(where)).failures).toEqual([]);
  },
);

test("a planned failover gives no second holder although another replica acknowledges the old primary", async () => {
  await failOverUnderTraffic(() => `${url}?replicas=1`);
});

test("a grant from the old primary does not count if the event loop was blocked during the promotion", async () => {
  const locks = await locksAt(url);
  await locks.withLock(name(), () => {});
  await until(async () => (await countSubscribers(last)) > 0);
  const key = name();
  const program = `const { Redis } = require("ioredis");
    const [events, sentinel] = [new Redis(${last.port}), new Redis(${last.port})];
    const failOver = () => sentinel.call("SENTINEL", "FAILOVER", "${group.name}").catch(() => setTimeout(failOver, 100));
    events.on("message", () => process.exit()).subscribe("+promoted-slave").then(failOver);`;
  // This blocks the test's process, which therefore reads the sentinel's events only after its next request.
  execFileSync(process.execPath, ["-e", program], { cwd: import.meta.dirname, timeout: 25_000 });
  await locks.acquire(key);
  await group.untilSwitched();
  expect(await group.primary.client.exists(`dlock:${key}`)).toBe(1);
});

test("the failover of another primary does not interrupt the connection", async () => {
  const [other, replica] = [await start(), await start()];
  await replica.client.replicaof(other.host, other.port);
  await until(async () => (await replica.info("replication"))["master_link_status"] === "up");
  // The name begins like ours.
  const otherName = `${group.name}-other`;
  await last.client.call("SENTINEL", "MONITOR", otherName, other.host, other.port, 1);
  onTestFinished(async () => void (await last.client.call("SENTINEL", "REMOVE", otherName)));
  const locks = await locksAt(url);
  await locks.withLock(name(), () => {});
  const connections = async () => String(await group.primary.client.client("LIST")).match(/^id=\d+(?=.* user=app)/gm);
  const before = await connections();
  await until(async () => (await last.client.call("SENTINEL", "FAILOVER", otherName).catch(() => {})) === "OK");
  await until(async () =>
    String(await last.client.call("SENTINEL", "MASTER", otherName)).includes(`port,${replica.port}`),
  );
  await locks.withLock(name(), () => {});
  expect(await connections()).toEqual(before);
});

/** Gives the sentinels a user with all permissions, and returns a provider that logs in as that user. */
async function openAsLimited(driver: string) {
  for (const { client } of group.sentinels) {
    await client.acl("SETUSER", "limited", "reset", "on", ">x", "allchannels", "+@all");
  }
  return open({ url: `${url}?driver=${driver}`, sentinelUsername: "limited", sentinelPassword: "x" });
}

test.each([
  ["ioredis", "-subscribe"],
  ["node-redis", "resetchannels"],
])("with %s, one sentinel whose user has %s is refused until it allows SUBSCRIBE", async (driver, restriction) => {
  const { provider, notices } = await openAsLimited(driver);
  await last.client.acl("SETUSER", "limited", restriction);
  const locks = await locksAt(provider);
  await expect(locks.acquire(name())).rejects.toMatchObject({
    code: "LOCK_CONFIG",
    message: expect.stringMatching(`:${last.port} refuses SUBSCRIBE.*allchannels \\+subscribe.*NOPERM`),
  });
  await last.client.acl("SETUSER", "limited", "allchannels", "+subscribe");
  await locks.withLock(name(), () => {});
  expect(notices.map(({ code }) => code)).not.toContain("FAILOVER_UNWATCHED");
});

test("a sentinel that refuses SUBSCRIBE after the first connect gives a warning, and the holder goes on", async () => {
  const { provider, notices } = await openAsLimited("ioredis");
  const held = await (await locksAt(provider)).acquire(name());
  await last.client.acl("SETUSER", "limited", "-subscribe");
  await last.client.call("CLIENT", "KILL", "USER", "limited");
  await until(() => notices.length > 0);
  await group.primary.client.call("CLIENT", "KILL", "USER", "app");
  await until(() =>
    held.extend().then(
      () => true,
      () => false,
    ),
  );
  expect(await held.release()).toBe(true);
  expect(notices).toMatchObject([{ code: "FAILOVER_UNWATCHED", message: expect.stringContaining("NOPERM") }]);
});

test("a sentinel user who may not run SENTINEL MASTER gets locks and one warning", async () => {
  const { provider, notices } = await openAsLimited("node-redis");
  for (const { client } of group.sentinels) await client.acl("SETUSER", "limited", "-sentinel|master");
  const locks = await locksAt(provider);
  await locks.withLock(name(), () => {});
  await group.primary.client.call("CLIENT", "KILL", "USER", "app");
  await locks.withLock(name(), () => {});
  expect(notices).toMatchObject([{ code: "FAILOVER_UNWATCHED", message: expect.stringContaining("NOPERM") }]);
});

test.each(["ioredis", "node-redis"])("the subscriptions do not keep a process alive, with %s", async (driver) => {
  const program = `const { createLocks } = await import("@dlock/core");
    await (await createLocks(process.argv[1])).withLock("exit", () => console.log("held"));`;
  const args = ["--input-type=module", "-e", program, `${url}?driver=${driver}`];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: import.meta.dirname, timeout: 25_000 });
  expect(stdout).toBe("held\n");
});

test("each sentinel has one subscription per provider, which is restored after a break and ended by close", async () => {
  const counts = async () => String(await Promise.all(group.sentinels.map(countSubscribers)));
  await until(async () => (await counts()) === "0,0,0");
  const provider = redisProvider({ url }, { replicas: 1 });
  onTestFinished(() => provider.close());
  await (await locksAt(provider)).withLock(name(), () => {});
  await until(async () => (await counts()) === "1,1,1");
  await last.client.call("CLIENT", "KILL", "TYPE", "pubsub");
  await until(async () => (await counts()) === "1,1,1");
  const added = await group.addSentinel();
  await until(async () => (await countSubscribers(added)) === 1);
  await provider.close();
  await until(async () => (await counts()) === "0,0,0,0");
});

// This test comes last, because the sentinel stays in its failover for three minutes.
test("if the promotion does not happen, calls name the failover, and then resume on the old primary", async () => {
  const locks = await locksAt(url);
  const held = await locks.acquire(name());
  await until(async () => (await countSubscribers(last)) > 0);
  await last.client.call("SENTINEL", "SET", group.name, "rename-command", "SLAVEOF", "ECHO");
  await until(async () => (await last.client.call("SENTINEL", "FAILOVER", group.name).catch(() => {})) === "OK");
  await until(async () => !String(await group.primary.client.client("LIST")).includes("user=app"));
  const call = locks.tryWithLock(name(), () => {});
  const newcomer = await locksAt(url);
  const impatient = [
    locks.acquire(name(), { waitTimeout: 500 }),
    locks.tryAcquire(name(), { backendTimeout: 500 }),
    newcomer.acquire(name(), { waitTimeout: 2_000 }),
  ];
  for (const outcome of await Promise.allSettled(impatient)) {
    if (outcome.status === "fulfilled") expect.unreachable("a call got a lock during the failover");
    // If this process stalls just before a deadline, the error is a plain timeout. Unwrapped, it is seen as one.
    if (!String(outcome.reason).includes("the sentinels are running a failover")) throw outcome.reason;
  }
  expect(await staysPending(call, 500)).toBe(true);
  expect(await call).toBeDefined();
  expect(await held.release()).toBe(true);
});
