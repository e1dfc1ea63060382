import { isSelected, modelCheck, startZooKeeper } from "@dlock/testbed";
import { zookeeperProvider } from "@dlock/zookeeper";
import { afterAll, describe, expect, test } from "vitest";
import { reaping, residueIn } from "../harness.js";

describe.runIf(isSelected("zookeeper"))("on one server", async () => {
  const zookeeper = await startZooKeeper(reaping);
  afterAll(() => zookeeper.stop());

  test("readers, writers and permits match the model under random schedules", async () => {
    const url = `${zookeeper.url}/`;
    const providers = [zookeeperProvider({ url }), zookeeperProvider({ url }, { curator: "read-write" })] as const;
    await modelCheck({ providers });
    await Promise.all(providers.map((provider) => provider.close()));
    expect(residueIn(await zookeeper.tree.paths())).toEqual([]);
  });
});
