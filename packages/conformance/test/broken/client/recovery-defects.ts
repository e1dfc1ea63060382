import { modelHarness } from "../../model/model-harness.js";
import { ModelStore } from "../../model/model-store.js";
import { behindNat } from "../../model/nat.js";
import type { Defect } from "../defect.js";
import { watchesOlderHolds } from "./broken-steps.js";

/** Clients that take too long to get past a dead holder or a dead connection. */
export const recoveryDefects: Readonly<Record<string, Defect>> = {
  "makes a new client watch an expired lease for a whole ttl": {
    harness: () => {
      const store = new ModelStore();
      return modelHarness({ store, client: watchesOlderHolds(store) });
    },
    breaks: "leases/new-client",
    also: { "a renewed lease is watched too": ["leases/new-client-renewed"] },
  },
  "makes a new client watch an expired lease if it was renewed": {
    harness: () => {
      const store = new ModelStore();
      return modelHarness({ store, client: watchesOlderHolds(store, { onlyRenewed: true }) });
    },
    breaks: "leases/new-client-renewed",
  },
  "waits on a dead connection until the caller's deadline": {
    harness: () => behindNat({ replyTimeoutMs: Infinity, closes: "all" }),
    breaks: "faults/dropped-idle",
  },
  "waits on each dead connection of its pool in turn": {
    harness: () => behindNat({ replyTimeoutMs: 3_000, closes: "one" }),
    breaks: "faults/dropped-idle",
  },
};
