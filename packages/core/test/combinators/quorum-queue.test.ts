import { createLocks, type Locks } from "@dlock/core";
import { quorum } from "@dlock/core/combinators";
import { describe, expect, onTestFinished, test } from "vitest";
import { sleep, useVirtualTime } from "../support.js";
import { claimOf, deadlineIn, holdersOf, type Member, member } from "./member.js";

const queueKey = "k#dlock:queue";

async function fleet(size: number) {
  const members = ["a", "b", "c"].map((name) => Object.assign(member(name), { delay: 1 }));
  const clients = await Promise.all(Array.from({ length: size }, () => createLocks(quorum(members))));
  onTestFinished(async () => void (await Promise.all(clients.map((locks) => locks.close()))));
  return { members, host: members[0] as Member, clients: clients as [Locks, Locks, Locks, ...Locks[]] };
}

/** Lets every client take the lock again and again, and reports the most holds for which one call waited. */
async function contend(clients: readonly Locks[], { key = "k", holdMs = 20, total = 40 } = {}) {
  let [holds, maxPassed, maxIdleMs, releasedAt] = [0, 0, 0, performance.now()];
  const loop = async (locks: Locks, index: number): Promise<void> => {
    await sleep(index * 5);
    for (let before = holds; before < total; before = holds) {
      await locks.withLock(key, async () => {
        maxPassed = Math.max(maxPassed, holds - before);
        maxIdleMs = Math.max(maxIdleMs, performance.now() - releasedAt);
        holds += 1;
        await sleep(holdMs);
        releasedAt = performance.now();
      });
    }
  };
  await Promise.all(clients.map(loop));
  return { maxPassed, maxIdleMs };
}

describe("a standby on a quorum", () => {
  useVirtualTime();

  /** Resolves when the second client has waited for a minute. `takeover` resolves with the time of its grant. */
  async function standBy() {
    const { clients, members, host } = await fleet(3);
    for (const locks of clients) locks.on("warning", () => {});
    const held = await clients[0].acquire("k");
    const takeover = clients[1].withLock("k", () => performance.now());
    await sleep(60_000);
    return { clients, members, host, held, takeover };
  }

  test("votes seldom, keeps its turn, and takes over as soon as the lock is released", async () => {
    const { clients, members, held, takeover } = await standBy();
    const later = clients[2].withLock("k", () => performance.now());
    const { log } = members[1]!;
    log.length = 0;
    await sleep(60_000);
    // The later waiter tries out of turn about 20 times a minute.
    expect(log.filter((call) => call.endsWith("tryAcquire")).length).toBeLessThan(50);
    const releasedAt = performance.now();
    await held.release();
    expect((await takeover) - releasedAt).toBeLessThan(20);
    expect(await later).toBeGreaterThan(await takeover);
  });

  test("takes over as soon as the lease of a crashed holder has expired", async () => {
    const { clients, members } = await fleet(1);
    clients[0].on("warning", () => {});
    const expiresAt = performance.now() + 70_000;
    for (const { inner } of members) await claimOf(inner, { ttl: 70_000 }).tryAcquire(deadlineIn());
    expect(await clients[0].withLock("k", () => performance.now() - expiresAt)).toBeLessThan(20);
  });

  test.each([0, 900, 1_800, 2_700])("takes at most four seconds if a release misses the host (%i)", async (ms) => {
    const { host, held, takeover } = await standBy();
    await sleep(ms);
    host.stuck = true;
    const releasedAt = performance.now();
    await held.release();
    expect((await takeover) - releasedAt).toBeLessThan(4_000);
    host.stuck = false;
  });

  test.each([0, 900, 1_800])("leaves no wait running on a host that has gone silent (%i)", async (ms) => {
    const { host, held, takeover } = await standBy();
    await sleep(ms);
    host.state = "silent";
    await held.release();
    await takeover;
    expect(host.waiting).toBe(0);
    host.state = "up";
  });

  test.each([0, 900, 1_800])("stops watching the lock when its turn has passed on (%i)", async (ms) => {
    const { host, held, takeover } = await standBy();
    await sleep(ms);
    await host.inner.forceRelease!(queueKey);
    const turn = claimOf(host.inner, { key: queueKey, ttl: 60_000 });
    expect(await turn.tryAcquire(deadlineIn())).toBeDefined();
    await sleep(600);
    expect((await host.inner.inspect!("k")).waiters).toEqual([]);
    await Promise.all([turn.release(), held.release(), takeover]);
  });

  test("notices within about a second that the host is silent", async () => {
    const { host, held, takeover } = await standBy();
    host.state = "silent";
    const releasedAt = performance.now();
    await held.release();
    expect((await takeover) - releasedAt).toBeLessThan(1_100);
    host.state = "up";
  });
});

describe("the queue of a quorum", () => {
  useVirtualTime();

  test.each([
    { size: 8, holdMs: 20, key: "k" },
    { size: 2, holdMs: 300, key: "k" },
    { size: 4, holdMs: 1_500, key: "k" },
    { size: 4, holdMs: 20, key: "é".repeat(512) },
  ])("lets $size clients with holds of $holdMs ms take turns", async ({ size, ...options }) => {
    const { clients } = await fleet(size);
    expect((await contend(clients, options)).maxPassed).toBeLessThanOrEqual(2 * size);
  });

  test.each(["down", "silent", "deaf"] as const)("moves to another member when its host is %s", async (state) => {
    const { clients, host } = await fleet(6);
    const running = contend(clients, { total: 60 });
    await sleep(1_000);
    host.state = state;
    expect((await running).maxIdleMs).toBeLessThan(1_500);
    expect((await contend(clients, { total: 30 })).maxPassed).toBeLessThanOrEqual(12);
    host.state = "up";
  });

  test("is not used for an uncontended lock, also after the contention has ended", async () => {
    const { clients, host } = await fleet(3);
    await contend(clients);
    await clients[0].withLock("k", () => {});
    host.requests.length = 0;
    await contend([clients[0]]);
    expect(host.requests.filter(({ join }) => join)).toEqual([]);
  });

  test("does not keep a waiter from a free lock when a turn never ends", async () => {
    const { clients, host } = await fleet(2);
    await claimOf(host.inner, { key: queueKey, ttl: 600_000 }).tryAcquire(deadlineIn());
    const held = await clients[0].acquire("k");
    const waiting = clients[1].withLock("k", { waitTimeout: 5_000 }, () => "served");
    await sleep(100);
    await held.release();
    expect(await waiting).toBe("served");
  });

  test("serves a reader while writers keep the lock busy", async () => {
    const { clients } = await fleet(4);
    const running = contend(clients.slice(1), { holdMs: 200, total: 30 });
    await sleep(500);
    const options = { mode: "shared", waitTimeout: 1_500 } as const;
    expect(await clients[0].withLock("k", options, () => "read")).toBe("read");
    await running;
  });

  test("lets readers share a bare majority while a writer waits", async () => {
    const { clients, members } = await fleet(3);
    members[2]!.state = "down";
    const first = await clients[0].acquire("k", { mode: "shared" });
    const writing = clients[1].withLock("k", () => {});
    for (let round = 0; round < 5; round++) {
      await sleep(130);
      await clients[2].withLock("k", { mode: "shared", waitTimeout: 20 }, () => {});
    }
    await first.release();
    await writing;
  });

  test("does not divert a forced release when a waiter's claim on the host has the holder's token", async () => {
    const members = ["a", "b", "c"].map((name) => member(name, { now: () => 1_000 }).inner);
    const owners = ["#dlock:queue", "ann", "ann"];
    const tokens = await Promise.all(
      members.map((provider, index) => claimOf(provider, { owner: owners[index]! }).tryAcquire(deadlineIn())),
    );
    expect(new Set(tokens).size).toBe(1);
    await using locks = await createLocks(quorum(members));
    expect((await locks.forceRelease("k", { any: true, grace: 0 })).ended).toMatchObject([{ owner: "ann" }]);
    expect((await locks.inspect("k")).holders).toEqual([]);
  });

  test("is not listed, and keeps nothing of waiters that gave up", async () => {
    const { clients, host } = await fleet(3);
    await using direct = await createLocks(host.inner);
    await clients[0].acquire("k");
    const waits = Promise.allSettled(clients.slice(1).map((locks) => locks.acquire("k", { waitTimeout: 300 })));
    await sleep(100);
    expect(await holdersOf(host.inner, queueKey)).toEqual(["#dlock:queue"]);
    const listed: string[] = [];
    for await (const { key } of direct.list("*")) listed.push(key);
    expect(listed).toEqual(["k"]);
    await waits;
    await sleep(10);
    expect(await host.inner.inspect!(queueKey)).toMatchObject({ holders: [], waiters: [] });
    expect((await host.inner.inspect!("k")).waiters).toEqual([]);
  });
});
