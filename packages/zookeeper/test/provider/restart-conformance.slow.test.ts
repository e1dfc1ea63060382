import { conformance, type Harness } from "@dlock/conformance";
import { isSelected, startZooKeeper } from "@dlock/testbed";
import { afterAll, describe, test } from "vitest";
import { common, harnessOf, reaping } from "../harness.js";

// Use a separate server, because tokens that were raised beyond the clock are lost with its data.
describe.runIf(isSelected("zookeeper"))("on one server that restarts and pauses", async () => {
  const zookeeper = await startZooKeeper(reaping);
  afterAll(() => zookeeper.stop());

  const harness: Harness = {
    ...common,
    ...harnessOf(zookeeper),
    name: "zookeeper-restarted",
    server: {
      restart: (how) => zookeeper.server.restart(how),
      pause: async () => {
        await zookeeper.server.pause();
        return () => zookeeper.server.resume();
      },
    },
  };
  conformance(test.concurrent, harness, (id) => id.startsWith("server/"));
});
