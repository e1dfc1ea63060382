import { type Redis, startRedisCluster } from "@dlock/testbed";
import { acquireClaim, deadlineIn, name } from "@dlock/testbed/kit";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { hashSlotOf } from "../../src/client/keys/hash-slot.js";
import { opener } from "../side.js";
import { channelOf, heldByJava, releaseByJava, waitsForMessage } from "./java.js";

const redis = await startRedisCluster();
afterAll(() => redis.stop());
const open = opener((close) => onTestFinished(close));

test.each(["ioredis", "node-redis"] as const)(
  "both sides wake each other on sharded channels, with %s",
  async (driver) => {
    const { claim, notices } = open({ url: redis.url, driver }, { layout: "redisson" });
    // Several locks, so that a connection subscribes again after it has left its last channel.
    for (const key of Array.from({ length: 4 }, name)) {
      const owners = redis.nodes.map(({ client }) => client.exists(key).then(() => client));
      const client = await Promise.any(owners);
      await heldByJava(client, key);
      const ours = claim(key);
      const { woken } = await waitsForMessage(ours);
      await releaseByJava(client, key, "SPUBLISH");
      await woken();
      await acquireClaim(ours);
      const java = client.duplicate();
      onTestFinished(() => java.disconnect());
      const received: string[] = [];
      java.on("smessage", (_: string, text: string) => received.push(text));
      await java.ssubscribe(channelOf(key));
      await ours.release();
      await expect.poll(() => received).toEqual(["0"]);
      // The JVM still waits, and goes first.
      expect(await claim(key).tryAcquire(deadlineIn())).toBeUndefined();
    }
    expect(notices).toEqual([]);
  },
);

test.each(["ioredis", "node-redis"] as const)(
  "a waiter follows a slot that moves away and back, with %s",
  async (driver) => {
    const key = name();
    const home = await Promise.any(redis.nodes.map((node) => node.client.exists(key).then(() => node)));
    const away = redis.nodes.find((node) => node !== home)!;
    await heldByJava(home.client, key);
    const ours = open({ url: redis.url, driver }, { layout: "redisson" }).claim(key);
    const listensAt = async ({ client }: Redis) => {
      await waitsForMessage(ours);
      return client.call("PUBSUB", "SHARDNUMSUB", channelOf(key));
    };
    const once = [channelOf(key), 1];
    await expect.poll(() => listensAt(home), { timeout: 15_000 }).toEqual(once);
    await move(key, home, away);
    await expect.poll(() => listensAt(away), { timeout: 15_000 }).toEqual(once);
    await move(key, away, home);
    await expect.poll(() => listensAt(home), { timeout: 15_000 }).toEqual(once);
  },
);

test.each(["a{b", "a}b", "{}a"])("the key %s is refused: its channel would be in another slot", (key) => {
  expect(() => open(redis.url, { layout: "redisson" }).claim(key)).toThrow("Redisson needs that in a cluster");
});

/** Moves the slot of a key, with all that is in it. */
async function move(key: string, source: Redis, target: Redis): Promise<void> {
  const slot = hashSlotOf(key);
  const [from, to] = [String(await source.client.cluster("MYID")), String(await target.client.cluster("MYID"))];
  await target.client.call("CLUSTER", "SETSLOT", slot, "IMPORTING", from);
  await source.client.call("CLUSTER", "SETSLOT", slot, "MIGRATING", to);
  const keys = (await source.client.cluster("GETKEYSINSLOT", slot, 100)) as string[];
  await source.client.call("MIGRATE", target.host, target.port, "", 0, 5_000, "KEYS", ...keys);
  for (const { client } of new Set([target, source, ...redis.nodes])) {
    await client.call("CLUSTER", "SETSLOT", slot, "NODE", to);
  }
}
