import { createLocks } from "@dlock/core";
import { isSelected, openPostgres, openZooKeeper, startPostgres, startRedis, startRedisQuorum } from "@dlock/testbed";
import { expect, test } from "vitest";
import { dlock, stopAfterTest } from "./dlock.js";

async function release(url: string, ...args: string[]) {
  return JSON.parse((await dlock(url, "release", ...args, "--json")).stdout);
}

test.runIf(isSelected("redis"))("dlock release finds a hold whose majority includes a dead member", async () => {
  const { url, nodes } = await stopAfterTest(startRedisQuorum(3));
  // The other member of this hold's majority is the dead one.
  await using member = await createLocks(nodes[0]!.url, { owner: "web:1", ttl: 600_000 });
  await member.acquire("k");
  await nodes[1]!.server.kill();

  expect(await release(url, "free", "--any")).toMatchObject({ ended: [], certain: true });
  expect(await release(url, "k", "--any")).toMatchObject({ ended: [], certain: false });
  expect(await release(url, "k", "--token", "1")).toMatchObject({ ended: [], certain: false });
  expect((await dlock(url, "release", "k", "--token", "1", "--yes")).stderr).toContain("may be the hold of web:1");
  expect((await member.inspect("k")).holders).toHaveLength(1);
  expect(await release(url, "k", "--any", "--yes", "--grace", "0")).toMatchObject({ ended: [{ owner: "web:1" }] });
  expect((await member.inspect("k")).holders).toEqual([]);
});

test.runIf(isSelected("postgres"))("with for-update, only a forced release rules out an unlisted token", async () => {
  const url = new URL((await stopAfterTest(openPostgres())).url);
  url.searchParams.set("strategy", "for-update");
  expect(await release(url.href, "k", "--any")).toMatchObject({ certain: true });
  expect(await release(url.href, "k", "--token", "1")).toMatchObject({ certain: false });
  expect(await release(url.href, "k", "--token", "1", "--yes")).toMatchObject({ certain: true });
});

test.runIf(isSelected("redis"))("--any --yes ends an unlisted reader beside a listed one", async () => {
  const { url, nodes } = await stopAfterTest(startRedisQuorum(3));
  await using member = await createLocks(nodes[0]!.url, { owner: "web:1", ttl: 600_000 });
  await using quorum = await createLocks(url, { owner: "web:2", ttl: 600_000 });
  await member.acquire("k", { mode: "shared" });
  await nodes[1]!.server.kill();
  await quorum.acquire("k", { mode: "shared" });

  expect((await release(url, "k", "--any", "--yes", "--grace", "0")).ended).toHaveLength(2);
  expect((await member.inspect("k")).holders).toEqual([]);
});

test.runIf(isSelected("zookeeper"))("dlock release tells the previous holder's token from a hand-off's", async () => {
  const url = `${(await stopAfterTest(openZooKeeper())).url}/unlisted`;
  await using locks = await createLocks(url);
  const previous = await locks.acquire("k");
  await previous.release();
  const { fencingToken } = await locks.acquire("k");
  expect(await release(url, "k", "--token", `${previous.fencingToken}`)).toMatchObject({ certain: true });
  expect(await release(url, "k", "--token", `${fencingToken + 1n}`)).toMatchObject({ certain: false });
});

test.runIf(isSelected("postgres"))("dlock release is not certain on a server that accepts no writes", async () => {
  const database = await stopAfterTest(startPostgres());
  await using locks = await createLocks(database.url);
  await locks.withLock("k", () => {});
  await database.query(
    `ALTER DATABASE "${new URL(database.url).pathname.slice(1)}" SET default_transaction_read_only = on`,
  );
  const { stdout, stderr } = await dlock(database.url, "release", "k", "--any", "--yes", "--json");
  expect(JSON.parse(stdout)).toMatchObject({ ended: [], certain: false });
  expect(stderr).toContain("Connect to the primary");
});

test.runIf(isSelected("redis") && isSelected("postgres"))(
  "dlock release on one backend of a migration is not certain of a token from the other",
  async () => {
    const [redis, postgres] = await Promise.all([stopAfterTest(startRedis()), stopAfterTest(startPostgres())]);
    // Both tokens come from this host's clock. PostgreSQL is locked second and has to create its tables, so its token
    // is much larger.
    const backends = {
      cache: redis.url,
      database: postgres.url,
      moving: { migrate: { from: "cache", to: "database" } },
    };
    await using locks = await createLocks({ backends, default: "moving" }, { ttl: 600_000 });
    const { key, fencingToken, signal } = await locks.acquire(crypto.randomUUID());
    const args = [key, "--token", `${fencingToken}`];

    expect(await release(redis.url, ...args)).toMatchObject({ ended: [], certain: false });
    expect(await release(redis.url, ...args, "--yes")).toMatchObject({ ended: [], certain: false });
    expect((await dlock(redis.url, "release", ...args, "--yes")).stderr).toContain("during a migration");
    expect(signal.aborted).toBe(false);
  },
);
