import { memoryProvider, memoryStore } from "@dlock/core/memory";

const store = memoryStore();
const { guarantees } = memoryProvider();

/** The smallest possible harness. */
export const harness = {
  name: "memory",
  // So that the runner has something to report.
  guarantees: process.env.FALSE_GUARANTEE === undefined ? guarantees : { ...guarantees, exclusion: "consensus" },
  offers: ["inspect", "forceRelease", "downgrade", "raise"],
  timing: { ttl: Number(process.env.TTL ?? 200), slack: 300, deadWaiter: 1_000 },
  open: async () => ({ provider: memoryProvider({ store }), close: async () => {} }),
};

/** Only the runner's reporting is under test, so a few conformance tests suffice, including a skipped one. */
export const isWanted = (id) => /^(?:guarantees|exclusion|waiting|processes)\//.test(id);
