import { conformance, portion, spawnHolder } from "@dlock/conformance";
import { isSelected, openZooKeeper } from "@dlock/testbed";
import { afterAll, describe, test } from "vitest";
import { common, guarantees, harnessOf, reaping, sessionTimeout, tickTime } from "../harness.js";

/** Runs the wanted conformance tests on one server. */
export function standaloneConformance(isWanted: (id: string) => boolean): void {
  describe.runIf(isSelected("zookeeper"))("on one server", async () => {
    const zookeeper = await openZooKeeper(reaping);
    afterAll(() => zookeeper.stop());

    conformance(
      test.concurrent,
      {
        ...common,
        ...harnessOf(zookeeper),
        name: "zookeeper",
        spawn: () =>
          spawnHolder(
            new URL("../child/peer.mjs", import.meta.url),
            zookeeper.url,
            String(sessionTimeout),
            String(tickTime),
          ),
      },
      isWanted,
    );

    describe("without an order", () =>
      conformance(
        test.concurrent,
        {
          ...common,
          ...harnessOf(zookeeper, { order: "none" }),
          name: "zookeeper-none",
          offers: ["inspect", "list", "forceRelease", "revoke", "evict", "raise", "missingAtRelease"],
          guarantees: { ...guarantees, order: "none", modes: ["exclusive"] },
        },
        (id) => isWanted(id) && portion(0, 3)(id),
      ));
  });
}
