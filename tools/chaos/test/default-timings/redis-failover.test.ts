import { isSelected, type StartedRedis, startRedisCluster, startRedisQuorum, startRedisSentinel } from "@dlock/testbed";
import { sleep, until } from "@dlock/testbed/kit";
import { describe, test, type TestContext } from "vitest";
import { connect, defaultTtlMs, expectSurvival, own, untilRenewalIsDue } from "./support.js";

/** What docs/redis.md recommends for a failover. */
const recommended = { ttl: 60_000, backendTimeout: 60_000 };
/** In a cluster, this hash tag belongs to the first primary. */
const tag = "{b}";

/** With each driver, checks that a lock survives `failOver`, and that its waiters are then served in order. */
async function checkFailover(
  context: TestContext,
  url: string,
  primary: StartedRedis,
  failOver: () => Promise<void>,
): Promise<void> {
  const prepare = async (driver: string) => {
    const open = () => connect(context, `${url}?driver=${driver}`, recommended);
    const [holder, ...waiters] = await Promise.all([open(), open(), open()]);
    const lock = await holder.acquire(tag + driver);
    const tokens: Promise<bigint>[] = [];
    for (const waiter of waiters) {
      const token = waiter.withLock(lock.key, { waitTimeout: 120_000 }, ({ fencingToken }) => fencingToken);
      token.catch(() => {});
      tokens.push(token);
      await until(async () => (await holder.inspect(lock.key)).waiters.length === tokens.length);
    }
    context.expect(await primary.client.exists(`dlock:${lock.key}`)).toBe(1);
    return { lock, tokens, clients: [holder, ...waiters] };
  };
  const queues = await Promise.all(["ioredis", "node-redis"].map(prepare));
  await Promise.race(queues.map(({ lock }) => untilRenewalIsDue(lock)));
  await Promise.all([failOver(), ...queues.map(({ lock }) => expectSurvival(context, lock))]);
  for (const { lock, tokens } of queues) {
    const [first = 0n, second] = await Promise.all(tokens);
    context.expect(first).toBeGreaterThan(lock.fencingToken);
    context.expect(second).toBeGreaterThan(first);
  }
  // After a silent primary, closing takes seconds, which would add up in the hooks.
  await Promise.all(queues.flatMap(({ clients }) => clients).map((locks) => locks.close()));
}

describe.runIf(isSelected("redis")).concurrent("with Redis's default timings", () => {
  test.for(["kill", "pause"] as const)(
    "a ttl of 60 seconds outlasts a Sentinel failover after a %s, and the default ttl does not",
    async (how, context) => {
      const redis = await own(context, startRedisSentinel({}, { downAfterMs: 30_000 }));
      const lock = await (await connect(context, redis.url)).acquire("default ttl");
      await checkFailover(context, redis.url, redis.primary, () => redis.promote(how));
      context.expect(lock.signal.reason).toMatchObject({ code: "LOCK_LOST" });
    },
  );

  test.for(["kill", "pause"] as const)(
    "a ttl of 60 seconds outlasts a Cluster failover after a %s",
    async (how, context) => {
      const cluster = await own(
        context,
        startRedisCluster(3, { "cluster-node-timeout": "15000" }, { replicated: true }),
      );
      const primary = cluster.nodes[0]!;
      await checkFailover(context, cluster.url, primary, () => cluster.promote(primary, how));
    },
  );

  test("a quorum's lock survives the loss of a member one ttl after another one has restarted empty", async (context) => {
    const { url, nodes } = await own(context, startRedisQuorum());
    const lock = await (await connect(context, url)).acquire("rolling restart");
    await nodes[0]!.server.kill();
    // The member returns just after a renewal, which is the worst moment.
    await sleep(defaultTtlMs + 1_000);
    await nodes[0]!.server.restart({ keepData: false });
    await sleep(defaultTtlMs);
    await nodes[1]!.server.kill();
    await context.expect(lock.extend()).resolves.toBeUndefined();
  });
});
