import { createLocks } from "@dlock/core";
import { isSelected, startZooKeeper } from "@dlock/testbed";
import { name, until } from "@dlock/testbed/kit";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { opener } from "../open-provider.js";

describe.runIf(isSelected("zookeeper"))("a node without a session", async () => {
  const zookeeper = await startZooKeeper();
  afterAll(() => zookeeper.stop());
  const open = opener((close) => onTestFinished(close));

  test("waiters get a warning that names the node, and forceRelease removes it", async () => {
    const key = name();
    const path = `/${key}/_c_731a020f-eb42-4a92-83a7-0bebde99a041-lock-0000000000`;
    await zookeeper.tree.create(path, "copied");
    const { provider, notices } = open(zookeeper.url);
    const locks = await createLocks(provider, { on: { warning: (notice) => void notices.push(notice) } });
    onTestFinished(() => locks.close());
    const waiting = locks.acquire(key);
    await until(() => notices.length === 1);
    expect(notices).toMatchObject([{ code: "NODE_WITHOUT_SESSION", key, message: expect.stringContaining(path) }]);
    expect((await locks.inspect(key)).holders).toMatchObject([{ expiresIn: Number.POSITIVE_INFINITY }]);
    expect(await provider.forceRelease(key)).toBe(true);
    expect(await (await waiting).release()).toBe(true);
  });
});
