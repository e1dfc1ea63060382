import { once } from "@dlock/core/recipes";
import {
  isSelected,
  startMariadb,
  startMongoDBReplicaSet,
  startPostgres,
  startRedis,
  startZooKeeper,
  startZooKeeperEnsemble,
} from "@dlock/testbed";
import { sleep, until } from "@dlock/testbed/kit";
import { describe, test } from "vitest";
import { connect, expectSurvival, own, untilHeartbeatIsDue, untilRenewalIsDue, zooKeeperTimings } from "./support.js";

describe.concurrent("with the servers' default timings", () => {
  test.runIf(isSelected("zookeeper"))(
    "a ZooKeeper lock survives an outage of 15 seconds, or 22 with tickTime",
    async (context) => {
      const zooKeeper = await own(context, startZooKeeper(zooKeeperTimings));
      const check = async (fault: "cut" | "freeze", query: string, outageMs: number): Promise<void> => {
        const link = await zooKeeper.link();
        const lock = await (await connect(context, `${link.url}/locks${query}`)).acquire(`${fault} for ${outageMs} ms`);
        await untilHeartbeatIsDue(lock);
        link[fault]();
        await Promise.all([expectSurvival(context, lock), sleep(outageMs).then(() => link.heal())]);
      };
      await Promise.all([
        check("cut", "", 15_000),
        check("freeze", "", 15_000),
        check("cut", "?tickTime=2000", 22_000),
        check("freeze", "?tickTime=2000", 22_000),
      ]);
    },
  );

  test.runIf(isSelected("mongodb"))(
    "a ttl and backendTimeout of 60 seconds let locks, calls and jobs outlast a silent MongoDB primary",
    async (context) => {
      const set = await own(context, startMongoDBReplicaSet({ heartbeatIntervalMs: 2_000 }));
      const primary = await set.primary();
      const open = () => connect(context, set.url, { ttl: 60_000, backendTimeout: 60_000 });
      const callers = await Promise.all([open(), open()]);
      const lock = await callers[0].acquire("held");
      await untilRenewalIsDue(lock);
      await primary.server.pause();
      const [runs] = await Promise.all([
        Promise.all(callers.map((locks) => once(locks, "job", { every: 3_600_000 }, () => {}))),
        callers[0].withLock("new", () => {}),
        until(() => lock.signal.aborted || lock.certainFor() > 45_000, lock.ttl),
      ]);
      context.expect(await lock.release()).toBe(true);
      context.expect(runs.filter(Boolean)).toHaveLength(1);
    },
  );

  const databases = (["postgres", "mariadb"] as const).filter((backend) => isSelected(backend));
  test.runIf(databases.length > 0)("an SQL lease survives a crash and restart of the database", async (context) => {
    const check = async (backend: "postgres" | "mariadb"): Promise<void> => {
      const { url, server } = await own(context, backend === "postgres" ? startPostgres() : startMariadb());
      const lock = await (await connect(context, url)).acquire(backend);
      await untilRenewalIsDue(lock);
      await server.kill();
      await Promise.all([expectSurvival(context, lock), sleep(10_000).then(() => server.restart({ keepData: true }))]);
    };
    await Promise.all(databases.map(check));
  });

  test.runIf(isSelected("redis"))(
    "a job runs once if its backend is down for the first 8 seconds of the tick",
    async (context) => {
      const link = await (await own(context, startRedis())).link();
      const instances = await Promise.all([connect(context, link.url), connect(context, link.url)]);
      link.cut();
      const [runs] = await Promise.all([
        Promise.all(instances.map((locks) => once(locks, "job", { every: 3_600_000 }, () => {}))),
        sleep(8_000).then(() => link.heal()),
      ]);
      context.expect(runs.filter(Boolean)).toHaveLength(1);
    },
  );
});

// Six more JVMs that start beside the tests above would use up their margins.
describe.concurrent("with an ensemble's default timings", () => {
  test.runIf(isSelected("zookeeper")).for([
    ["crashes", "kill", "", {}],
    ["goes silent, with tickTime and backendTimeout", "pause", "?tickTime=2000", { backendTimeout: 30_000 }],
  ] as const)("a ZooKeeper lock and its waiter survive a leader that %s", async ([, how, query, options], context) => {
    const ensemble = await own(context, startZooKeeperEnsemble(3, zooKeeperTimings));
    const leader = await ensemble.leader();
    const holder = await connect(context, `${ensemble.url}/locks${query}`);
    const waiter = await connect(context, `${ensemble.url}/locks${query}`, options);
    const lock = await holder.acquire("leader");
    const next = waiter.acquire(lock.key, { waitTimeout: 120_000 });
    next.catch(() => {});
    await until(async () => (await holder.inspect(lock.key)).waiters.length === 1);
    await untilHeartbeatIsDue(lock);
    await leader.server[how]();
    await expectSurvival(context, lock);
    context.expect((await next).fencingToken).toBeGreaterThan(lock.fencingToken);
  });
});
