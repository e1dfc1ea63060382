import { createLocks, type LocksOptions } from "@dlock/core";
import { freePort, isSelected, startZooKeeper, startZooKeeperEnsemble } from "@dlock/testbed";
import { name, RolloutTraffic, slowDns, until } from "@dlock/testbed/kit";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { opener } from "../session/open-session.js";

async function locksAt(url: string, options?: LocksOptions) {
  const locks = await createLocks(url, { on: { warning() {} }, ...options });
  onTestFinished(() => locks.close());
  return locks;
}

describe.runIf(isSelected("zookeeper"))("an ensemble under traffic", async () => {
  const ensemble = await startZooKeeperEnsemble(3);
  afterAll(() => ensemble.stop());
  const url = `${ensemble.url.replace("//", "//app:secret@")}/locks?acl=creator&sessionTimeout=60000`;

  test.for([
    ["restarting", true],
    ["replacing", false],
  ] as const)("%s every server, the leader last, loses no lock and fails no wait", async ([, keepData]) => {
    const traffic = new RolloutTraffic();
    const join = async () => traffic.join(await locksAt(url, { backendTimeout: 30_000 }));
    await join();
    await join();
    for await (const _ of ensemble.rollingRestart({ keepData })) await traffic.progress();
    await join();
    await traffic.progress();
    await traffic.leave();
  });
});

describe.runIf(isSelected("zookeeper"))("one server", async () => {
  const zookeeper = await startZooKeeper({ maxSessionTimeout: "600000" });
  afterAll(() => zookeeper.stop());

  test("the first try waits for a slow lookup, even if another server refuses at once", async () => {
    using _ = slowDns(["zk.test"], 5_000);
    const slow = `zk.test:${zookeeper.port}`;
    const tries = [slow, `127.0.0.1:${await freePort()},${slow}`].map(async (hosts) => {
      const locks = await locksAt(`zookeeper://${hosts}/locks`, { backendTimeout: 30_000 });
      return locks.tryWithLock(name(), () => "ran");
    });
    expect(await Promise.all(tries)).toEqual([{ result: "ran" }, { result: "ran" }]);
  });

  test("a slow lookup does not keep a call from another server", async () => {
    using _ = slowDns(["zk.test"], 15_000);
    const locks = await locksAt(`zookeeper://zk.test:${await freePort()},127.0.0.1:${zookeeper.port}/locks`);
    expect(await locks.tryWithLock(name(), () => "ran")).toEqual({ result: "ran" });
  });

  test("a session of ten minutes is not silent for 20 seconds", async () => {
    const link = await zookeeper.link();
    vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
    onTestFinished(() => void vi.useRealTimers());
    const session = await opener(onTestFinished)(link.port, { timeoutMs: 600_000 });
    expect(session.timeoutMs).toBe(600_000);
    await session.exists("/");
    let requests = 0;
    link.intercept(() => void (requests += 1));
    vi.advanceTimersByTime(20_000);
    await until(() => requests > 0, 5_000);
  });
});
