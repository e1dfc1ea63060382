import { isSelected, startZooKeeper } from "@dlock/testbed";
import { zookeeperProvider } from "@dlock/zookeeper";
import { expect, onTestFinished, test } from "vitest";

test.runIf(isSelected("zookeeper"))("a session that the server shortens allows fewer requests in flight", async () => {
  const zookeeper = await startZooKeeper({ maxSessionTimeout: "6400" });
  onTestFinished(() => zookeeper.stop());
  const provider = zookeeperProvider({ url: `${zookeeper.url}/` }, { emit() {} });
  onTestFinished(() => provider.close());

  expect(provider.maxInFlightFor?.("key")).toBe(256);
  await provider.connect?.();
  expect(provider.maxInFlightFor?.("key")).toBe(200);
});
