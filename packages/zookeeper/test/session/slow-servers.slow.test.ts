import type { Socket } from "node:net";
import { isSelected, Proxy, startZooKeeper, type StartedZooKeeper } from "@dlock/testbed";
import { until } from "@dlock/testbed/kit";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { forwardTo } from "../forwarder.js";
import { opener } from "./open-session.js";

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

  test("an abandoned attempt leaves no session behind, however late the server grants it", async () => {
    const link = await slowLink(400);
    for (let n = 0; n < 3; n++) await expect(open(link.port, { timeoutMs: 30_000 }, 100)).rejects.toBeDefined();
    await until(async () => (await sessions()) === 0, 3_000);
    await until(() => link.connections === 0, 3_000);
  });

  test("a session opens and survives with unusually slow replies, and leaves no other session behind", async () => {
    const link = await slowLink(3_300);
    const session = await open(link.port, { timeoutMs: 30_000 }, 30_000);
    await until(async () => (await sessions()) === 1, 5_000);
    // The next connection is just as slow.
    const certain = session.certainUntil();
    link.cut();
    link.heal();
    link.delay(3_300, "replies");
    await until(() => !session.isConnected);
    await session.ready(performance.now() + 15_000);
    expect(session.certainUntil()).toBeGreaterThan(certain);
    expect(await sessions()).toBe(1);
  });

  test("repeated refusals do not lengthen the timeout for an unresponsive server", async () => {
    const forwarder = await forwardTo(zookeeper.port);
    const session = await open(forwarder.port, { timeoutMs: 4_000 });
    forwarder.refuse = (client) => void client.destroy();
    forwarder.cut();
    await until(() => forwarder.refused > 10);
    const silent: Socket[] = [];
    forwarder.refuse = (client) => {
      silent.push(client.resume());
      forwarder.refuse = undefined;
    };
    await until(() => silent.length > 0);
    await session.ready(performance.now() + 4_000);
  });
});
