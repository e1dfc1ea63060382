import { createLocks, type Lock, type LockBackendError } from "@dlock/core";
import { type Redis, startRedis, startRedisCluster } from "@dlock/testbed";
import { acquireClaim, assertFasterThan, becomesTrue, deadlineIn, name, sleep, took, until } from "@dlock/testbed/kit";
import { Cluster } from "ioredis";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { hashSlotOf } from "../../src/client/keys/hash-slot.js";
import { opener } from "../side.js";

const redis = await startRedisCluster();
afterAll(() => redis.stop());
const open = opener((close) => onTestFinished(close));

test("names that try to break the slot work: braces in every position, also without a namespace", async () => {
  const pieces = ["", "{", "}", "{}", "a", "{a}", "}{", "{{a}}", "é"];
  const names = new Set<string>();
  for (const one of pieces) for (const two of pieces) for (const three of pieces) names.add(`${one}${two}${three}`);
  names.delete("");
  for (const namespace of ["dlock:", "", "{", "{tag}", "}"]) {
    const [here, there] = [open(redis.url, { namespace }), open(redis.url, { namespace })];
    await Promise.all(
      [...names].map(async (key) => {
        const [holder, waiter] = [here.claim(key), there.claim(key)];
        await acquireClaim(holder);
        expect(await waiter.tryAcquire(deadlineIn())).toBeUndefined();
        await holder.release();
        await acquireClaim(waiter);
        expect((await here.provider.inspect(key)).holders).toHaveLength(1);
        await waiter.release();
      }),
    );
  }
});

test("keys hash to the same slots as on the server", async () => {
  for (const key of ["123456789", "a", "{a}b", "{}a", "a{}b{c}", "{", "}{a}", "é{ü}", "{{a}}", "🔒"]) {
    expect(await redis.nodes[0]?.client.cluster("KEYSLOT", key)).toBe(hashSlotOf(key));
  }
});

test("a release notifies a waiter, on whichever primary its lock is: it does not wait for its fallback timer", async () => {
  const [here, there] = [open(redis.url), open(redis.url)];
  const nodes = new Set<string>();
  for (let round = 0; round < 60; round++) {
    const key = name();
    const [holder, waiter] = [here.claim(key), there.claim(key)];
    await acquireClaim(holder);
    expect(await waiter.tryAcquire(deadlineIn())).toBeUndefined();
    const turn = acquireClaim(waiter);
    await holder.release();
    assertFasterThan(await took(turn), 500);
    await waiter.release();
  }
  for (const [index, node] of redis.nodes.entries()) {
    const channels = (await node.client.pubsub("CHANNELS", "dlock2.*")) as string[];
    if (channels.length > 0) nodes.add(String(index));
  }
  expect(nodes.size).toBe(3);
});

test("a slot that moves takes its lock along: the holder renews, the waiter is served", async () => {
  const [here, there] = [await createLocks(open(redis.url).provider), await createLocks(open(redis.url).provider)];
  const key = name();
  const lock = await here.acquire(key, { ttl: 5_000 });
  const next = there.acquire(key);
  next.catch(() => {});
  const slot = Number(await redis.nodes[0]?.client.cluster("KEYSLOT", `dlock:${key}`));
  await move(slot);
  await lock.extend();
  expect(await lock.release()).toBe(true);
  const waited = await took(next);
  assertFasterThan(waited, 6_000);
  expect(await (await next).release()).toBe(true);
});

test.each([{}, { mode: "shared" }, { limit: 3 }] as const)(
  "a hold (%j) is kept while its slot moves, before and after its keys have moved",
  async (requestOptions) => {
    const locks = await createLocks(open(redis.url).provider);
    const key = name();
    const lock = await locks.acquire(key, { ttl: 20_000, ...requestOptions });
    const slot = Number(await redis.nodes[0]?.client.cluster("KEYSLOT", `dlock:${key}`));
    await move(slot, undefined, redis.nodes, () => lock.extend());
    await lock.extend();
    expect(await lock.release()).toBe(true);
  },
);

test("a lock in a migrating slot is acquired after the move, even by a user who may not send ASKING", async () => {
  for (const { client } of redis.nodes) {
    await client.acl("SETUSER", "app", "reset", "on", ">secret", "~*", "&*", "+@all", "-asking");
  }
  const locks = await createLocks(open(redis.url.replace("//", "//app:secret@")).provider);
  const key = name();
  const lock = await locks.acquire(`{${key}}held`, { ttl: 20_000 });
  let next: Promise<Lock> | undefined;
  await move(hashSlotOf(`dlock:{${key}}`), undefined, redis.nodes, async () => {
    next ??= locks.acquire(`{${key}}next`);
    await sleep(100);
  });
  expect(await (await next)?.release()).toBe(true);
  expect(await lock.release()).toBe(true);
});

/** Moves a slot to the node, or to the one after its owner. */
async function move(
  slot: number,
  to?: Redis,
  nodes: readonly Redis[] = redis.nodes,
  meanwhile: () => Promise<unknown> = async () => {},
): Promise<void> {
  const keys = await Promise.all(
    nodes.map(({ client }) => client.cluster("GETKEYSINSLOT", slot, 100) as Promise<string[]>),
  );
  const from = keys.findIndex((found) => found.length > 0);
  const source = nodes[from];
  const target = to ?? nodes[(from + 1) % nodes.length];
  if (!source || !target) throw new Error("no such nodes");
  const [there, here] = [String(await target.client.cluster("MYID")), String(await source.client.cluster("MYID"))];
  await target.client.call("CLUSTER", "SETSLOT", slot, "IMPORTING", here);
  await source.client.call("CLUSTER", "SETSLOT", slot, "MIGRATING", there);
  await meanwhile();
  await source.client.call("MIGRATE", target.host, target.port, "", 0, 1_000, "KEYS", ...(keys[from] ?? []));
  await meanwhile();
  for (const node of [target, source]) await node.client.call("CLUSTER", "SETSLOT", slot, "NODE", there);
}

test("the application's Cluster is only a template for our own connections, and is not modified", async () => {
  const client = new Cluster(
    redis.nodes.map(({ host, port }) => ({ host, port })),
    { lazyConnect: true, keyPrefix: "app:" },
  );
  onTestFinished(() => client.disconnect());
  const { claim, provider } = open(client);
  const key = name();
  const holder = claim(key);
  await acquireClaim(holder);
  expect(client.status).toBe("wait");
  await client.connect();
  // The key as that client sees it.
  expect(await client.get(`dlock:${key}`)).toMatch(/^dlock2\./);
  await provider.close();
  expect(client.status).toBe("ready");
});

test("a primary that joins later is subscribed to as well", async () => {
  const joining = await startRedis({
    "cluster-enabled": "yes",
    // It stays a primary when it gives its only slot back.
    "cluster-allow-replica-migration": "no",
    appendonly: "no",
  });
  onTestFinished(() => joining.stop());
  const [first] = redis.nodes;
  if (!first) throw new Error("no such node");
  const id = String(await joining.client.cluster("MYID"));
  const hasJoined = async () => {
    // The slot can be on any node, and the others learn of the new one only through gossip.
    const views = await Promise.all(redis.nodes.map(({ client }) => client.cluster("NODES")));
    const known = views.every((view) => String(view).includes(id));
    return known && String(await joining.client.cluster("INFO")).includes("cluster_state:ok");
  };
  for (let tries = 0; tries < 20 && !(await hasJoined()); tries++) {
    // Repeated: a node forgets a CLUSTER MEET if the other node does not answer within its timeout.
    await first.client.call("CLUSTER", "MEET", joining.host, joining.port);
    await becomesTrue(hasJoined, 3_000);
  }
  const [here, there] = [open(redis.url), open(redis.url)];
  const key = name();
  const [holder, waiter] = [here.claim(key), there.claim(key)];
  await acquireClaim(holder);
  expect(await waiter.tryAcquire(deadlineIn())).toBeUndefined();
  await move(hashSlotOf(`dlock:${key}`), joining);
  await holder.release();
  await acquireClaim(waiter);
  // From now on both providers know where the lock is.
  const next = here.claim(key);
  expect(await next.tryAcquire(deadlineIn())).toBeUndefined();
  await until(async () => ((await joining.client.pubsub("CHANNELS", "dlock2.*")) as string[]).length === 2);
  const turn = acquireClaim(next);
  // The driver drops a node that another node does not know yet.
  await until(async () => {
    const error = await waiter.release().then(
      () => undefined,
      (reason: LockBackendError) => reason,
    );
    if (error !== undefined && !error.retryable) throw error;
    return error === undefined;
  });
  assertFasterThan(await took(turn), 500);
  await next.release();
  await acquireClaim(here.claim(key));
  await move(hashSlotOf(`dlock:${key}`), first, [joining]);
});
