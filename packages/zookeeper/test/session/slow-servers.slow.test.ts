import type { Socket } from "node:net";
import { isSelected, Proxy, startZooKeeper, type StartedZooKeeper } from "@dlock/testbed";
import { until } from "@dlock/testbed/kit";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { doorTo } from "../door.js";
import { opener } from "./session-side.js";

const open = opener((close) => onTestFinished(close));

describe.runIf(isSelected("zookeeper"))("a session with slow servers", () => {
  let zookeeper: StartedZooKeeper;
  beforeAll(async () => void (zookeeper = await startZooKeeper()));
  afterAll(() => zookeeper?.stop());

  const slowLink = async (ms: number) => {
    const link = await Proxy.start(zookeeper.port);
    onTestFinished(() => link.close());
    link.delay(ms, "replies");
    return link;
  };
  const sessions = async () => (await zookeeper.counters())["global_sessions"];

  test("an attempt that is given up leaves no session, however late the server gives it", async () => {
    const link = await slowLink(400);
    for (let n = 0; n < 3; n++) await expect(open(link.port, { timeout: 30_000 }, 100)).rejects.toBeDefined();
    await until(async () => (await sessions()) === 0, 3_000);
    await until(() => link.connections === 0, 3_000);
  });

  test("a session opens and lives on although each answer takes longer than usual, and leaves no other session behind", async () => {
    const link = await slowLink(3_300);
    const session = await open(link.port, { timeout: 30_000 }, 30_000);
    await until(async () => (await sessions()) === 1, 5_000);
    // The next connection is as slow.
    const certain = session.certainUntil();
    link.cut();
    link.heal();
    link.delay(3_300, "replies");
    await until(() => !session.connected);
    await session.ready(performance.now() + 15_000);
    expect(session.certainUntil()).toBeGreaterThan(certain);
    expect(await sessions()).toBe(1);
  });

  test("a session that was refused many times leaves a silent server as soon as one that was refused once", async () => {
    const door = await doorTo(zookeeper.port);
    const session = await open(door.port, { timeout: 4_000 });
    door.refuse = (client) => void client.destroy();
    door.cut();
    await until(() => door.refused > 10);
    const silent: Socket[] = [];
    door.refuse = (client) => {
      silent.push(client.resume());
      door.refuse = undefined;
    };
    await until(() => silent.length > 0);
    await session.ready(performance.now() + 4_000);
  });
});
