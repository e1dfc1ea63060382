import { conformance, type Harness, portion, spawnHolder } from "@dlock/conformance";
import { isSelected, openZooKeeper } from "@dlock/testbed";
import { afterAll, describe, test } from "vitest";
import {
  common,
  guarantees,
  harnessOf,
  longSession,
  reaping,
  sessionTimeout,
  slowLinkTest,
  tickTime,
} from "../harness.js";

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
      (id) => isWanted(id) && id !== slowLinkTest,
    );
    const isSlowLinkTest = (id: string) => isWanted(id) && id === slowLinkTest;
    conformance(
      test.concurrent,
      { ...common, ...harnessOf(zookeeper, longSession), name: "zookeeper" },
      isSlowLinkTest,
    );

    describe("without an order", () => {
      const harness: Harness = {
        ...common,
        ...harnessOf(zookeeper, { order: "none" }),
        name: "zookeeper-none",
        offers: ["inspect", "list", "forceRelease", "revoke", "evict", "raise", "missingAtRelease"],
        guarantees: { ...guarantees, order: "none", modes: ["exclusive"] },
      };
      const lostRelease = "faults/lost-release";
      const isHere = (id: string) => isWanted(id) && portion(0, 3)(id);
      conformance(test.concurrent, harness, (id) => isHere(id) && id !== lostRelease && id !== slowLinkTest);
      const withLongSession = { ...harness, ...harnessOf(zookeeper, { order: "none", ...longSession }) };
      conformance(test.concurrent, withLongSession, (id) => isHere(id) && id === slowLinkTest);

      // This release must read who owns the node before it may delete it. If no reply arrives, only the end of the
      // session frees the lock: the client notices the silence within one session timeout, and tries to reconnect for
      // two more. "Known limits" lists this.
      const timing = { ...common.timing, slack: 2 * sessionTimeout + 1_000 };
      conformance(test.concurrent, { ...harness, timing }, (id) => isWanted(id) && id === lostRelease);
    });
  });
}
