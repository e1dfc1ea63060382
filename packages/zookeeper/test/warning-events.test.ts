import { randomUUID } from "node:crypto";
import { createLocks } from "@dlock/core";
import { openZooKeeper } from "@dlock/testbed";
import { zookeeperProvider } from "@dlock/zookeeper";
import { expect, onTestFinished, test } from "vitest";

test("the locks receive the warnings of zookeeperProvider", async () => {
  const provider = zookeeperProvider({ url: `${(await openZooKeeper()).url}/locks` });
  onTestFinished(() => provider.close());
  const codes: string[] = [];
  await using locks = await createLocks(provider, { on: { warning: ({ code }) => codes.push(code) } });
  await locks.withLock(randomUUID(), { ttl: 1_000 }, () => {});
  expect(codes).toContain("TTL_RAISED");
});
