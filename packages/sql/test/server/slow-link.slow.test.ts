import { TimingError } from "@dlock/conformance";
import { createLocks, type Locks } from "@dlock/core";
import { type SqlOptions, sqlProvider } from "@dlock/sql";
import type { UrlLink } from "@dlock/testbed";
import { paced, sleep } from "@dlock/testbed/kit";
import { describe, expect, test, type TestContext } from "vitest";
import { newKey, openServers, provide } from "../helpers/server.js";

const servers = await openServers("postgres", "mariadb", "mysql");
const setups = servers.flatMap((server) =>
  (["version", "for-update", "advisory"] as const).map((strategy) => ({ ...server, strategy })),
);

/** The round-trip time in milliseconds, which is more than a third of the ttl. */
const roundTrip = 360;
const ttl = 1_000;
/** The delay in each direction for a first lock, whose many round trips add up to most of its ttl or more. */
const connectingDelayMs = 60;
/** That delay grows only this much on a busy machine, because the round trips must still fit within the timeout. */
const maxLinkScale = 3;

/**
 * Like `paced`, with a pace of at least 2. When a renewal waits for the reply to the previous one, a hold has only a
 * fifth of its ttl to spare, and other tests occasionally stall this process or the server for 200 ms.
 */
const withExtraTime = (run: (pace: number, context: TestContext) => Promise<void>) =>
  paced((pace, context: TestContext) => run(Math.max(2, pace), context));

describe.concurrent.each(setups)(
  "over a slow link, strategy $strategy on $name",
  ({ database, postgres, strategy }) => {
    async function openBehindLink(
      onTestFinished: TestContext["onTestFinished"],
      options: SqlOptions = {},
    ): Promise<{ readonly locks: Locks; readonly link: UrlLink }> {
      const link = await database.link();
      const provider = sqlProvider({ url: link.url }, { strategy, ...options });
      const locks = await createLocks(provider, { backendTimeout: 60_000 });
      onTestFinished(async () => {
        link.heal();
        await locks.close();
        await provider.close();
        await link.close();
      });
      return { link, locks };
    }

    const poolOptions: readonly SqlOptions[] = strategy === "version" ? [{}, { connections: 1 }] : [{}];
    for (const options of poolOptions) {
      test(
        `a hold survives even if no reply arrives within a third of its ttl: ${JSON.stringify(options)}`,
        withExtraTime(async (pace, { onTestFinished }) => {
          const { link, locks } = await openBehindLink(onTestFinished, options);
          const reported: string[] = [];
          for (const event of ["renewFailed", "lost"] as const) locks.on(event, () => reported.push(event));
          const lock = await locks.acquire(newKey(), { ttl: pace * ttl });
          link.delay((pace * roundTrip) / 2);
          await sleep(5 * lock.ttl);
          lock.throwIfLost();
          expect(reported).toContain("renewFailed");
          expect(reported).not.toContain("lost");
          link.heal();
          expect(await lock.release()).toBe(true);
        }),
      );
    }

    test.runIf(strategy === "version")(
      "the hold of the first reader, which creates the tables, survives such a link too",
      withExtraTime(async (pace, { onTestFinished }) => {
        const { link, locks } = await openBehindLink(onTestFinished, {
          table: `leases_${crypto.randomUUID().slice(0, 8)}`,
        });
        const lock = await locks.acquire(newKey(), { ttl: pace * ttl, mode: "shared" });
        link.delay((pace * roundTrip) / 2);
        await sleep(3 * lock.ttl);
        lock.throwIfLost();
        link.heal();
        expect(await lock.release()).toBe(true);
      }),
    );

    test(
      "the first lock, which opens the connection, has most of its ttl left",
      paced(async (pace, { onTestFinished }: TestContext) => {
        for (const call of ["tryAcquire", "acquire"] as const) {
          const { link, locks } = await openBehindLink(onTestFinished);
          await locks.withLock(newKey(), async () => {});
          const other = await openBehindLink(onTestFinished);
          other.link.delay(Math.min(pace, maxLinkScale) * connectingDelayMs);
          const lock = await other.locks[call](newKey(), { ttl: pace * ttl });
          expect(lock).toBeDefined();
          lock!.throwIfLost();
          try {
            lock!.throwIfLost(lock!.ttl / 2);
          } catch (error) {
            // The lock is held, so this says only that the last request took too long, which a stall can cause too.
            throw new TimingError(String(error));
          }
          await sleep(2 * lock!.ttl);
          lock!.throwIfLost();
          // The result alone does not say why a release failed.
          const failures: unknown[] = [];
          other.locks.on("releaseFailed", ({ error }) => failures.push(error));
          const isReleased = await lock!.release();
          expect(isReleased, `release failures: ${failures.map(String).join("; ")}`).toBe(true);
          link.heal();
        }
      }),
    );

    // for-update and MySQL's named locks cannot downgrade. A lease downgrade on MySQL takes two statements, each
    // prepared on first use. On the only open connection, that is too many round trips of a third of the ttl each.
    test.skipIf(strategy === "for-update" || !postgres)(
      "a late reply to a downgrade does not lose the hold (skipped on for-update, which cannot downgrade, and on MySQL, where it takes several round trips)",
      withExtraTime(async (pace, { onTestFinished }) => {
        const { link, locks } = await openBehindLink(onTestFinished);
        const [key, others] = [newKey(), (await openBehindLink(onTestFinished)).locks];
        await others.withLock(newKey(), { mode: "shared" }, async () => {});
        const lock = await locks.acquire(key, { ttl: pace * ttl });
        // The downgrade and the renewal behind it need three quarters of a lease. On a busy server, this first
        // acquisition can use up more than the rest, because its lease counts from before the connection was opened.
        await lock.extend();
        link.delay((pace * roundTrip) / 2);
        // The call may time out while the downgrade takes effect, which is checked below.
        await lock.downgrade().catch(() => {});
        await sleep(3 * lock.ttl);
        lock.throwIfLost();
        const reader = await others.tryAcquire(key, { mode: "shared" });
        expect(reader).toBeDefined();
        await reader!.release();
        link.heal();
        expect(await lock.release()).toBe(true);
      }),
    );
  },
);

describe.each(servers.filter(({ postgres }) => postgres))("on $name", ({ database }) => {
  // Only where the server's processes are on this machine.
  const local = database.server !== undefined;
  test.runIf(local)(
    "a connection whose server process is stalled does not block the renewals of other holds",
    paced(async (pace) => {
      const before = new Set((await database.sessions()).map(({ id }) => id));
      const provider = sqlProvider({ url: database.url }, { strategy: "version", connections: 1 });
      await using locks = await createLocks(provider);
      const keys = [newKey(), newKey(), newKey()];
      const leaseMs = pace * 2_400;
      const held = await Promise.all(keys.map((key) => locks.acquire(key, { ttl: leaseMs })));
      const [backend] = (await database.sessions()).filter(({ id }) => !before.has(id));
      process.kill(backend!.id, "SIGSTOP");
      // Without renewals on another connection, the leases would have ended long before this.
      await sleep(2.5 * leaseMs);
      const ends = held.map((lock) => lock.signal.aborted);
      process.kill(backend!.id, "SIGCONT");
      expect(ends).toEqual([false, false, false]);
      for (const lock of held) expect(await lock.release()).toBe(true);
      await locks.close();
      await provider.close();
    }),
  );
});

describe.each(servers.filter(({ postgres }) => !postgres))("over a slow link to $name", ({ database }) => {
  test("a burst succeeds, although its first calls need the pool for longer than backendTimeout", async (context) => {
    const link = await database.link();
    context.onTestFinished(() => link.close());
    await using locks = await createLocks(provide(link.url, { connections: 1 }), { backendTimeout: 3_000 });
    await locks.withLock(newKey(), { backendTimeout: 60_000 }, () => {});
    // A new key takes several statements, and each of them queues behind those of the other 63 calls in flight.
    link.delay(15);
    const results = await Promise.all(Array.from({ length: 80 }, () => locks.withLock(newKey(), () => "ran")));
    expect(new Set(results)).toEqual(new Set(["ran"]));
  });
});
