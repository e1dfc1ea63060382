import { expect, test } from "vitest";
import { ClusterTopology } from "../../src/client/cluster/cluster-topology.js";

test("a listing rejects if the client is closed while it confirms the slot map", async () => {
  const node = {
    async connect() {
      // A closed client has no nodes.
      nodes.length = 0;
      throw new Error("the connection was closed");
    },
  };
  const nodes = [node];
  const topology = new ClusterTopology({ isCluster: true, slotOwners: "0-16383 a", primaries: () => nodes } as never);
  await expect(topology.everyPrimary().next()).rejects.toMatchObject({ name: "LockBackendError" });
});
