import { conformance, portion } from "@dlock/conformance";
import { startMongoDBShardedCluster } from "@dlock/testbed";
import { deadlineIn, name, requestFor } from "@dlock/testbed/kit";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { harnessOf, standaloneGuarantees } from "./harness.js";
import { survivesStalledRelease } from "./stalled-release.js";
import { clientFor, locksFor, providerFor } from "./support.js";

const cluster = await startMongoDBShardedCluster();
afterAll(() => cluster.stop());
const [exact, ahead] = cluster.routers;
const { localTime, maxWireVersion } = await ahead.client.db().command({ hello: 1 });
const isSkewed = localTime.getTime() > Date.now() + 30_000;
/** MongoDB 8.1 introduced the expression `$currentDate`. */
const hasShardClock = maxWireVersion >= 26;

test("a cluster without $currentDate is refused with an alternative", async () => {
  const { client } = clientFor(exact.url, hasShardClock ? { serverApi: { version: "1", strict: true } } : {});
  await expect((await locksFor(providerFor(client))).acquire(name())).rejects.toMatchObject({
    message: expect.stringMatching(/strict Stable API, or keep the locks in a separate replica set/),
    retryable: false,
  });
});

describe.runIf(hasShardClock)("through two routers", () => {
  test.runIf(isSkewed)("a router whose clock is ahead neither ends nor lengthens leases", { retry: 0 }, async () => {
    const [first, second] = [await locksFor(exact.url), await locksFor(ahead.url)];
    const key = name();
    await first.acquire(key);
    expect(await second.tryAcquire(key)).toBeUndefined();
    expect((await second.inspect(key)).holders).toHaveLength(1);

    const held = [await second.acquire(name()), await second.acquire(name())];
    await Promise.all(held.map((lock) => lock.extend()));
    for (const lock of held) expect((await first.inspect(lock.key)).holders[0]?.expiresIn).toBeLessThanOrEqual(30_000);
  });

  test("the first attempt in a new database has a majority write concern and a deadline on the shard's clock", async () => {
    const { client, commands } = clientFor(ahead.url, { writeConcern: { w: 1 } });
    const provider = providerFor(client.db("fresh"));
    expect(await provider.diagnose()).toMatchObject([{ message: expect.stringMatching(/^Sharded/) }, { level: "ok" }]);
    const late = provider.claim(requestFor("k")).tryAcquire(deadlineIn(-1_000));
    const inTime = provider.claim(requestFor("k")).tryAcquire(deadlineIn(10_000));
    await expect(late).rejects.toMatchObject({ retryable: true });
    expect(await inTime).toBeDefined();
    const grant = commands.findLast(({ commandName }) => commandName === "findAndModify");
    expect(grant?.command["writeConcern"]).toMatchObject({ w: "majority", j: true });
  });

  test("a write whose write concern fails on the shard is neither a grant nor a renewal", async () => {
    const provider = providerFor({ url: ahead.url });
    const holders = [name(), name()].map((key) => provider.claim(requestFor(key)));
    await Promise.all(holders.map((holder) => holder.tryAcquire(deadlineIn(10_000))));
    const admin = cluster.shard.client.db("admin");
    const data = {
      failCommands: ["findAndModify", "update"],
      failInternalCommands: true,
      namespace: "locks.dlock",
      writeConcernError: { code: 64, errmsg: "waiting for replication timed out" },
    };
    await admin.command({ configureFailPoint: "failCommand", mode: "alwaysOn", data });
    onTestFinished(async () => {
      await admin.command({ configureFailPoint: "failCommand", mode: "off" });
    });

    const unknown = { reason: { message: expect.stringContaining("replication is stalled"), noEffect: false } };
    const grant = provider.claim(requestFor(name())).tryAcquire(deadlineIn(10_000));
    const renewals = holders.map((holder) => holder.renew(20_000));
    expect(await Promise.allSettled([grant, ...renewals])).toMatchObject([unknown, unknown, unknown]);
  });

  test("a release that stalls in the shard does not end the id's next lock", async () => {
    expect(await survivesStalledRelease(ahead.url, cluster.shard)).toBe(true);
  });

  test("a sharded collection is refused, also by a process that already uses it", async () => {
    const collection = name();
    const running = providerFor({ url: ahead.url }, { collection });
    await running.connect();
    await exact.client.db("admin").command({ shardCollection: `locks.${collection}`, key: { _id: 1 } });
    const refusal = /is sharded.*Choose an unsharded collection/;
    await expect((await locksFor({ url: exact.url, collection })).acquire("k")).rejects.toThrow(refusal);

    const now = performance.now.bind(performance);
    const minuteLater = vi.spyOn(performance, "now").mockImplementation(() => now() + 60_000);
    onTestFinished(() => minuteLater.mockRestore());
    await expect.poll(() => running.connect().then(String, String)).toMatch(refusal);
  });

  let peers = 0;
  const nextRouter = (): typeof exact => (peers++ % 2 === 0 ? exact : ahead);
  const alternating = {
    get url() {
      return nextRouter().url;
    },
    client: exact.client,
    link: () => nextRouter().link(),
  };
  conformance(test.concurrent, harnessOf("mongodb-sharded", alternating, standaloneGuarantees), portion(1, 3));
});
