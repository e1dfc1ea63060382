import { createLocks } from "@dlock/core";
import { expect, onTestFinished, test } from "vitest";

// No server listens on this port.
const closed = "127.0.0.1:1";

test.each([
  `redis://${closed}`,
  `redis://${closed}?driver=node-redis`,
  `redis+cluster://${closed}`,
  `redis+sentinel://${closed}/main`,
  `redis+quorum://${closed},${closed}0,${closed}1`,
  `postgres://${closed}/app`,
  `mysql://${closed}/app`,
  `zookeeper://${closed}/app`,
])("a waiter on %s gets a warning with the cause long before the call fails", async (url) => {
  const warnings: { readonly code: string; readonly message: string }[] = [];
  const locks = await createLocks(url, { on: { warning: (notice) => void warnings.push(notice) } });
  onTestFinished(() => locks.close());
  const ended: string[] = [];
  const call = locks.acquire("stock:42", { backendTimeout: 30_000 }).catch(() => void ended.push("the call"));
  await expect.poll(() => warnings.find(({ code }) => code === "NO_ANSWER")?.message).toContain("ECONNREFUSED");
  expect(ended).toEqual([]);
  void locks.close();
  await call;
});

test.each([
  ["redis://h?speed=1", "namespace, order, replicas, replicaTimeout, layout, eviction, tls, driver"],
  ["sqlite:./locks.db?speed=1", "strategy, table, driver, schema"],
  ["zookeeper://h?speed=1", "sessionTimeout, tickTime, order, curator, acl"],
])("the error for the unknown parameter in %s lists the accepted ones", async (url, accepted) => {
  await expect(createLocks(url)).rejects.toThrow(`url: "speed" is not accepted; expected only ${accepted}`);
});
