import { fuzz, fuzzLimit, startZooKeeper } from "@dlock/testbed";
import { zookeeperProvider } from "@dlock/zookeeper";
import { onTestFinished, test } from "vitest";

// `fuzz` documents the requirements. session-fuzz.slow.test.ts fuzzes the session alone.
test("whatever ZooKeeper replies, every call settles and no grant is wrong", { timeout: fuzzLimit }, async () => {
  const zookeeper = await startZooKeeper();
  onTestFinished(() => zookeeper.stop());
  await fuzz({
    name: "zookeeper",
    server: { host: "127.0.0.1", port: zookeeper.port },
    open: (port) => zookeeperProvider({ url: `zookeeper://127.0.0.1:${port}/` }, { sessionTimeout: 1_000 }),
    openSound: () => zookeeperProvider({ url: `${zookeeper.url}/` }, { sessionTimeout: 1_000 }),
    connections: 2,
    ttl: 1_000,
  });
});
